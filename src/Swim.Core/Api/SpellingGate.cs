using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Converts user data to canonical JSON in a cluster below <see cref="ClusterVersion.V7"/>. An older member hashes the stored bytes, so it
/// would derive other IDs and idempotency keys, and miss a majority of equal results. An older .NET worker can't read <c>3.0</c> as an
/// integer. The node converts the decisions of workflow methods itself, before it checks their size.
/// </summary>
internal static class SpellingGate
{
    /// <summary>Returns the command to forward.</summary>
    public static BucketCommand Filter(BucketCommand command, int level) => level >= ClusterVersion.V7 ? command : command switch
    {
        SubmitCommand submit when Differs(submit.Input, BytesLeftBy(submit), out var input) => submit with { Input = input },
        ScheduleCommand save when Differs(save.Input, ScheduleCommand.DocumentBytesMax - save.Definition.Length, out var input) =>
            save with { Input = input },
        SignalCommand signal when Differs(signal.Payload, SignalCommand.PayloadBytesMax, out var json) => signal with { Payload = json },
        _ => command,
    };

    /// <summary>Returns the worker's input to handle.</summary>
    public static WorkerInput Filter(WorkerInput input, int level) => level < ClusterVersion.V7 && input is ResultInput result
        ? result with { Output = CanonicalOutput.Of(result.Output) }
        : input;

    private static int BytesLeftBy(SubmitCommand submit) =>
        WorkflowLimits.DefinitionBytesMax - submit.Definition.Length - submit.Plan.Length;

    private static bool Differs(ReadOnlyMemory<byte> json, int bytesMax, out ReadOnlyMemory<byte> canonical)
    {
        canonical = JsonRewriter.ToCanonical(json, bytesMax);
        return !canonical.Equals(json);
    }
}
