using System.Text.Json.Nodes;
using Swim.Core.Workflows;

namespace Swim.Testing.Replay;

/// <summary>
/// Computes the arguments that a node would pass to the compensation of a workflow method's step. <c>SwimReplay</c> uses them to check that
/// the new code can still read them.
/// </summary>
internal static class CompensationArguments
{
    /// <summary>
    /// Resolves the references in the stored arguments, using the step's input and result. Returns null if they need a value that the step
    /// doesn't have.
    /// </summary>
    public static string? Resolve(string template, string input, string? result)
    {
        var (inputNode, resultNode) = (Parse(input), Parse(result));
        var isComplete = true;
        var arguments = ArgumentResolver.Resolve(
            Parse(template)?.ToJsonNode(),
            (reference, out failure) =>
            {
                failure = null;
                return ValueOf(reference);
            },
            out _);
        return isComplete && arguments is not null ? CanonicalJson.ToText(arguments) : null;

        JsonNode? ValueOf(ValueReference reference) => Require(reference.Task is [Variables.ExpressionPrefix, .. var text]
            ? Expression.Parse(text, out _)?.Evaluate(variable => Require(variable.Name == Variables.Input ? inputNode : resultNode), out _)
            : reference.Steps.Aggregate(
                reference.IsInput ? inputNode : resultNode, static (node, step) => node is null ? null : ValueReference.Step(node, step)))
            .ToJsonNode();

        DocumentNode Require(DocumentNode? value)
        {
            isComplete &= value is not null;
            return value ?? DocumentNode.Null(0, 0);
        }
    }

    private static DocumentNode? Parse(string? json) => json is null ? null : JsonDocumentReader.ReadText(json).Root;
}
