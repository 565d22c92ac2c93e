using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract.Journals;

/// <summary>
/// The position of a workflow method's run in its chain, which is a series of runs in which each has continued as the next. <c>Number</c>
/// starts at 1. <c>Newest</c> is the newest run that this run knows of, which can be the run itself.
/// </summary>
internal sealed record RunChain(long Number, WorkflowId First, WorkflowId? Previous, WorkflowId? Next, WorkflowId Newest)
{
    private const int Fields = 5;

    public static void Write(ref MessagePackWriter writer, RunChain chain)
    {
        writer.WriteArrayHeader(Fields);
        writer.Write(chain.Number);
        writer.WriteId(chain.First);
        writer.WriteId(chain.Previous ?? default);
        writer.WriteId(chain.Next ?? default);
        writer.WriteId(chain.Newest);
    }

    public static RunChain Read(ref MessagePackReader reader) => reader.ReadFields(
        Fields,
        static (ref from) => new RunChain(from.ReadCount(), from.ReadId(), from.ReadId().OrNull(), from.ReadId().OrNull(), from.ReadId()));
}
