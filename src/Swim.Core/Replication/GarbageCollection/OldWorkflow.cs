using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Identifies an open workflow that is old enough for the other owners to have finished and purged it. A restarted node lists such
/// workflows in its <c>RepairAsk</c>, so that it learns of their deletion before it runs them again.
/// </summary>
internal readonly record struct OldWorkflow(WorkflowId Id, HlcTimestamp Created)
{
    private const int Fields = 3;

    public static List<OldWorkflow> ReadList(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        Malformed.ThrowUnless(
            fields % Fields == 0 && fields <= Fields * WorkflowsRefused.CountMax, "old workflows are a short list of triples");
        var workflows = new List<OldWorkflow>();
        for (; fields > 0; fields -= Fields) workflows.Add(new(Packed.ReadIdFields(ref reader), new HlcTimestamp(reader.ReadUInt64())));
        return workflows;
    }

    public static void WriteList(ref MessagePackWriter writer, IReadOnlyList<OldWorkflow> workflows)
    {
        writer.WriteArrayHeader(Fields * workflows.Count);
        foreach (var workflow in workflows)
        {
            Packed.WriteIdFields(ref writer, workflow.Id);
            writer.Write(workflow.Created.Value);
        }
    }
}
