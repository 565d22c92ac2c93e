using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Looks up the root value that a reference points into. Returns false if there is none, because the task is unfinished, failed or missing,
/// or because the run has no input. A JSON null counts as a value.
/// </summary>
internal delegate bool ValueLookup(ValueReference reference, out JsonNode? value);

/// <summary>Returns the value at the end of a reference's path, or sets <c>failure</c> if there is none.</summary>
internal delegate JsonNode? ValueSource(ValueReference reference, out TaskFailure? failure);

/// <summary>
/// Replaces references such as <c>$OUTPUT[...]</c> and <c>$INPUT</c> with their values, in a task's arguments or a workflow's
/// <c>output</c>. It builds a new JSON tree, and doesn't modify its inputs. The result is limited to
/// <see cref="WorkflowLimits.ArgumentsBytesMax"/> bytes and <see cref="DocumentLimits.DepthMax"/> levels of nesting.
/// </summary>
internal static class ArgumentResolver
{
    // Error: OUTPUT_PATH_NOT_FOUND (workflow logic)
    // Remedy: Compare the path with the output in `swim get ID --task TASK`.
    /// <summary>A reference points to a missing property or element.</summary>
    public const string PathNotFound = "OUTPUT_PATH_NOT_FOUND";

    // Error: OUTPUT_NOT_AVAILABLE (workflow logic)
    // Remedy: Check why that task has no output.
    /// <summary>A reference points to a task without an output, or to the input of a run that has none.</summary>
    public const string NotAvailable = "OUTPUT_NOT_AVAILABLE";

    // Error: OUTPUT_REFERENCE_MALFORMED (workflow logic). A [reference](docs/reference/documents.md#references) has invalid syntax.
    // Remedy: Correct it, or escape it with `$$`.
    /// <summary>The error code for a malformed reference, which can't occur in a validated definition.</summary>
    public const string Malformed = "OUTPUT_REFERENCE_MALFORMED";

    // Error: ARGUMENTS_TOO_LARGE, RESULT_TOO_LARGE (attempt). The arguments or result exceed a [limit](docs/reference/documents.md#limits),
    // usually 2 MiB.
    // Remedy: Store the data elsewhere, and pass its ID.
    /// <summary>The error code for a result that would be too large or too deeply nested.</summary>
    public const string TooLarge = "ARGUMENTS_TOO_LARGE";

    internal static readonly TaskFailure TooManyBytes = new(
        TooLarge, $"The arguments exceed {WorkflowLimits.ArgumentsBytesMax} bytes once outputs are put in: pass large data by reference.",
        Retryable: false);

    /// <summary>Replaces every reference in the arguments. On an error, returns false and a failure that is never retryable.</summary>
    public static bool TryResolve(
        JsonObject arguments, ValueLookup lookup, [NotNullWhen(true)] out JsonObject? resolved,
        [NotNullWhen(false)] out TaskFailure? failure)
    {
        var succeeded = TryResolveValue(arguments, lookup, out var value, out failure);
        resolved = value as JsonObject;
        return succeeded && resolved is not null;
    }

    /// <summary>
    /// Resolves a task's arguments, and converts them to the types that its tool expects. Returns false and a failure if a reference can't
    /// be resolved, or a value has the wrong type.
    /// </summary>
    public static bool TryResolve(
        TaskDefinition task, ValueLookup lookup, [NotNullWhen(true)] out JsonObject? resolved,
        [NotNullWhen(false)] out TaskFailure? failure)
    {
        resolved = Resolve(task, SourceFromLookup(lookup), out failure);
        return resolved is not null;
    }

    /// <summary>
    /// Replaces every reference in any JSON value, such as a workflow's output. On an error, returns false and a failure.
    /// </summary>
    public static bool TryResolveValue(
        JsonNode? value, ValueLookup lookup, out JsonNode? resolved, [NotNullWhen(false)] out TaskFailure? failure)
    {
        resolved = Resolve(value, SourceFromLookup(lookup), out failure);
        return failure is null;
    }

    /// <summary>
    /// Resolves a task's arguments, and converts them to the types that its tool expects. Returns null and a failure on an error.
    /// <paramref name="chargeWork"/> receives the cost, so that the caller can charge it to a work budget.
    /// </summary>
    internal static JsonObject? Resolve(TaskDefinition task, ValueSource source, out TaskFailure? failure, Action<long>? chargeWork = null)
    {
        if (Resolve(task.Arguments, source, out failure, chargeWork) is not JsonObject resolved) return null;
        if (ToolCatalog.Find(task.Tool)?.Prepare(resolved, task.Arguments) is not { } error) return resolved;
        failure = new TaskFailure(ToolFailureCode.InvalidArgument, error.Message, Retryable: false);
        return null;
    }

    internal static JsonNode? Resolve(JsonNode? value, ValueSource source, out TaskFailure? failure, Action<long>? chargeWork = null)
    {
        var resolution = new Resolution(source);
        var resolved = resolution.Resolve(value, 0);
        chargeWork?.Invoke(resolution.Work);
        return (failure = resolution.Failure) is null ? resolved : null;
    }

    /// <summary>Adapts a lookup of root values into a source that also follows each reference's path.</summary>
    internal static ValueSource SourceFromLookup(ValueLookup lookup) => (reference, out failure) =>
    {
        JsonNode? found = null;
        failure = !lookup(reference, out var root) ? UnavailableFailure(reference)
            : reference.TryFollow(root, out found) ? null
            : MissingPathFailure(reference, other => other.TryFollow(root, out _));
        return found;
    };

    internal static TaskFailure UnavailableFailure(ValueReference reference)
    {
        var cause = reference.IsInput ? "The run has no input" : $"Task '{reference.Task}' failed or has no output";
        return new TaskFailure(NotAvailable, $"{cause}, so {reference.ToShown()} has no value.", Retryable: false);
    }

    // Tools return bytes that aren't UTF-8 under a name with the suffix _base64, so the message checks for that member.
    internal static TaskFailure MissingPathFailure(ValueReference reference, Func<ValueReference, bool> exists)
    {
        var last = reference.Steps[^1] + "_base64";
        var advice = exists(reference with { Steps = [.. reference.Steps.SkipLast(1), last] })
            ? $"it is no UTF-8 text. Its bytes stand in '{last}', for a program that converts them "
                + "(base64 -d | iconv -f windows-1252 -t utf-8)."
            : "correct the path, or what it points into.";
        return new TaskFailure(PathNotFound, $"There is nothing at {reference.ToShown()}: {advice}", Retryable: false);
    }

    /// <summary>Holds the state of one traversal: the size of the result so far, the work done, and the first failure.</summary>
    private sealed class Resolution(ValueSource source)
    {
        /// <summary>The fixed cost of visiting one value.</summary>
        private const int WorkPerValue = 16;

        private int _resultBytes;

        /// <summary>The cost so far: one unit for each byte, plus a fixed amount for each value.</summary>
        public long Work { get; private set; }

        public TaskFailure? Failure { get; private set; }

        public JsonNode? Resolve(JsonNode? value, int depth)
        {
            Work += WorkPerValue;
            if (Failure is not null) return null;
            if (depth > DocumentLimits.DepthMax)
                return Fail(TooLarge, $"The arguments nest deeper than {DocumentLimits.DepthMax} levels once outputs are put in.");
            return value switch
            {
                JsonObject members => ResolveObject(members, depth),
                JsonArray items => ResolveArray(items, depth),
                not null when value.GetValueKind() == JsonValueKind.String => ResolveText(value.GetValue<string>(), depth),
                // A number, Boolean or null is counted as 8 bytes, which is only an estimate.
                _ => CountBytes(value?.DeepClone(), 8),
            };
        }

        private JsonArray ResolveArray(JsonArray items, int depth) => new([.. items.Select(item => Resolve(item, depth + 1))]);

        private JsonObject ResolveObject(JsonObject members, int depth)
        {
            var result = new JsonObject();
            foreach (var (name, member) in members)
            {
                CountBytes(null, name.Length);
                result.Add(name, Resolve(member, depth + 1));
            }
            return result;
        }

        private JsonNode? ResolveText(string text, int depth)
        {
            if (!ValueTemplate.IsIn(text)) return CountBytes(JsonValue.Create(text), text.Length);
            Work += text.Length;
            if (ValueTemplate.Parse(text, out var error) is not { } template)
                return Fail(Malformed, $"In '{DocumentPath.Shorten(text)}' {error}.");

            // A string that is a single reference is replaced by the value itself, with its JSON type. Other values are inserted as text.
            if (template.Whole is { } whole) return Insert(ValueOf(whole), depth);
            var filled =
                template.Fill(reference => ValueOf(reference) is var value && Failure is null ? CountBytes(value, SizeOf(value)) : null);
            return CountBytes(JsonValue.Create(filled), text.Length);
        }

        private JsonNode? Insert(JsonNode? value, int depth)
        {
            if (depth + DepthOf(value) > DocumentLimits.DepthMax)
                return Fail(TooLarge, $"The arguments nest deeper than {DocumentLimits.DepthMax} levels once outputs are put in.");
            return CountBytes(value, SizeOf(value))?.DeepClone();
        }

        private JsonNode? ValueOf(ValueReference reference)
        {
            if (Failure is not null) return null;
            var value = source(reference, out var failure);
            return (Failure = failure) is null ? value : null;
        }

        /// <summary>Adds to the size of the result. Returns the value, or fails if the size limit is exceeded.</summary>
        private JsonNode? CountBytes(JsonNode? value, int bytes)
        {
            _resultBytes += bytes;
            Work += bytes;
            return _resultBytes <= WorkflowLimits.ArgumentsBytesMax ? value : Fail(TooLarge, TooManyBytes.Message);
        }

        private JsonNode? Fail(string code, string message)
        {
            Failure ??= new TaskFailure(code, message, Retryable: false);
            return null;
        }

        private static int SizeOf(JsonNode? value) => CanonicalJson.Write(value).Length;

        private static int DepthOf(JsonNode? value) => value switch
        {
            JsonObject members => 1 + members.Select(member => DepthOf(member.Value)).DefaultIfEmpty().Max(),
            JsonArray items => 1 + items.Select(DepthOf).DefaultIfEmpty().Max(),
            _ => 0,
        };
    }
}
