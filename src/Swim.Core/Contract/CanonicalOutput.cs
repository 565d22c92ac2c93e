using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Contract;

/// <summary>Converts the user data in an attempt's output to canonical JSON.</summary>
internal static class CanonicalOutput
{
    /// <summary>Converts a result, or the input of a returned workflow. A workflow method's decision is returned unchanged.</summary>
    public static ReadOnlyMemory<byte> Of(ReadOnlyMemory<byte> output)
    {
        if (DecisionAnswer.IsEncodedIn(output)) return output;
        if (!ReturnedWorkflow.IsEncodedIn(output)) return JsonRewriter.ToCanonical(output, WorkflowLimits.ResultBytesMax);
        var (definition, input) = ReturnedWorkflow.Decode(output);
        var canonical = JsonRewriter.ToCanonical(input, WorkflowLimits.ResultBytesMax - definition.Length);
        return ReturnedWorkflow.Encode(definition.ToArray(), canonical.ToArray());
    }
}
