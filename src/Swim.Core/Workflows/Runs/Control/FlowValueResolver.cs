using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Resolves the references and expressions in a workflow document, such as a task's arguments or its <c>when</c> condition. One instance
/// serves one evaluation. It keeps the first error in <c>Failure</c>, and every value that it returns after an error must be ignored.
/// </summary>
internal sealed partial class FlowValueResolver
{
    private readonly ValueReader _reader = new();

    // The state of the task that the last variable lookup read. It tells a null output from the missing output of a failed or skipped task.
    private TaskState _lastReadState;
    private long _expressionSteps;

    public TaskFailure? Failure { get; private set; }

    /// <summary>
    /// The marker that is inserted before a secret's name in place of its value. The executor substitutes the real value later.
    /// </summary>
    public string SecretMark { get; init; } = "";

    /// <summary>True once a resolved value has referred to a secret.</summary>
    public bool HasSecrets { get; private set; }

    /// <summary>If true, a reference to a failed or cancelled task is an error. Otherwise such a reference resolves to null.</summary>
    public bool NeedsSuccess { get; init; }

    /// <summary>
    /// If true, a value keeps the order of its members and the spelling of its numbers, because it is only passed on. Otherwise it is
    /// canonical, as it must be in anything that is compared, hashed or converted.
    /// </summary>
    public bool KeepsSpelling { get; init; }

    public JsonNode? Resolve(JsonNode? value, ValueScope scope)
    {
        var resolved = ArgumentResolver.Resolve(value, SourceOf(scope), out var failure, scope.Cells.OwningBucket!.Budget.Spend);
        Failure ??= failure;
        return resolved;
    }

    /// <summary>Returns the arguments of the scope's task, or null after a failure.</summary>
    public JsonObject? ResolveArguments(ValueScope scope)
    {
        var task = scope.Cells.Definition!.Tasks[scope.Task!.Value];
        var resolved = ArgumentResolver.Resolve(task, SourceOf(scope), out var failure, scope.Cells.OwningBucket!.Budget.Spend);
        Failure ??= failure;
        return resolved;
    }

    /// <summary>
    /// Works like <see cref="Resolve"/>, except that a value which consists of a single reference isn't copied, and may have any size.
    /// </summary>
    public DocumentNode ResolveWithoutCopy(JsonNode? value, ValueScope scope) =>
        value is JsonValue text && text.TryGetValue(out string? template) && ValueTemplate.Parse(template, out _)?.Whole is { } whole
            ? ValueOf(whole, scope)
            : ValueNodes.OfJson(Resolve(value, scope));

    /// <summary>Returns true if the condition holds. A condition that doesn't evaluate to a Boolean sets <c>Failure</c>.</summary>
    public bool EvaluateCondition(string field, string condition, ValueScope scope)
    {
        var value = Evaluate(condition, scope);
        if (value.Kind != DocumentKind.Boolean)
            Fail(FlowCodes.ExpressionFailed,
                $"'{field}' must be true or false, and '{DocumentPath.Shorten(condition)}' is {value.Describe()}.");
        return value.IsTrue;
    }

    public DocumentNode Fail(string code, string message) => Fail(new TaskFailure(code, message, Retryable: false));

    private DocumentNode Fail(TaskFailure failure)
    {
        Failure ??= failure;
        return ValueNodes.Null;
    }

    private ValueSource SourceOf(ValueScope scope) => (reference, out failure) =>
    {
        var value = _reader.Copy(scope.Cells, ValueOf(reference, scope), KeepsSpelling);
        failure = Failure ??= _reader.Failure;
        return value;
    };

    private DocumentNode ValueOf(ValueReference reference, ValueScope scope)
    {
        // A reference's `Task` holds an expression or a secret's name instead of a task's ID if it starts with one of these prefixes.
        if (reference.Task is [Variables.ExpressionPrefix, .. var text]) return Evaluate(text, scope);
        if (reference.Task is [Variables.SecretPrefix, .. var name]) return Secret(name);
        _lastReadState = TaskState.Succeeded;
        var root = FindVariable(Variables.ReadBy(reference)[0], scope);
        if (_lastReadState is TaskState.Failed or TaskState.Cancelled && NeedsSuccess)
            return Fail(ArgumentResolver.UnavailableFailure(reference));
        // Any path into the output of a task that didn't succeed resolves to null.
        if (_lastReadState != TaskState.Succeeded) return root.At(reference.Steps) ?? ValueNodes.Null;
        if (root.At(reference.Steps) is { } value) return value;
        // A compensation must also run for a step that returned null, so a path through null isn't an error there.
        if (scope.Cells.IsUndo && PathCrossesNull(root, reference.Steps)) return ValueNodes.Null;
        return Fail(ArgumentResolver.MissingPathFailure(reference, other => root.At(other.Steps) is not null));
    }

    private static bool PathCrossesNull(DocumentNode root, IEnumerable<string> steps)
    {
        var node = root;
        foreach (var step in steps)
        {
            if (node is null or { Kind: DocumentKind.Null }) break;
            node = node.At(step);
        }

        return node?.Kind == DocumentKind.Null;
    }

    private DocumentNode Secret(string name)
    {
        HasSecrets = true;
        return ValueNodes.Of($"{SecretMark}[{name}]");
    }

    private DocumentNode Evaluate(string text, ValueScope scope)
    {
        if (_expressionSteps > ExpressionLimits.AllStepsMax)
            Fail(FlowCodes.ExpressionFailed,
                $"Its expressions need over {ExpressionLimits.AllStepsMax} steps in all; do this work in a task.");
        return Failure is not null ? ValueNodes.Null
            : Expression.Parse(text, out var error)?.Evaluate(variable => FindVariable(variable, scope), out error, ChargeSteps, MayBuild)
            ?? Fail(FlowCodes.ExpressionFailed, $"In the expression '{DocumentPath.Shorten(text)}': {error}");

        void ChargeSteps(long steps)
        {
            _expressionSteps += steps + text.Length;
            scope.Cells.OwningBucket!.Budget.Spend(steps + text.Length);
        }

        bool MayBuild(long bytes)
        {
            if (_reader.HasCapacity(scope.Cells, bytes)) return true;
            Fail(_reader.Failure!);
            return false;
        }
    }
}
