using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// The position of a workflow method's run in its chain, which is a series of runs in which each has continued as the next. <c>Number</c>
/// starts at 1. <c>Newest</c> is the newest run that this run knows of, which can be the run itself.
/// </summary>
internal sealed record RunChain(long Number, WorkflowId First, WorkflowId? Previous, WorkflowId? Next, WorkflowId Newest)
{
    private const int Fields = 5;

    /// <summary>True if the chain counts as one piece of work from this run on.</summary>
    public bool IsFollowed { get; init; }

    public static void Write(ref MessagePackWriter writer, RunChain chain)
    {
        writer.WriteArrayHeader(chain.IsFollowed ? Fields + 1 : Fields);
        writer.Write(chain.Number);
        writer.WriteId(chain.First);
        writer.WriteId(chain.Previous ?? default);
        writer.WriteId(chain.Next ?? default);
        writer.WriteId(chain.Newest);
        if (chain.IsFollowed) writer.Write(true);
    }

    public static RunChain Read(ref MessagePackReader reader)
    {
        var lookahead = reader;
        return lookahead.ReadArrayHeader() <= Fields
            ? reader.ReadFields(Fields, ReadRequired)
            : reader.ReadFields(Fields + 1, static (ref from) => ReadRequired(ref from) with { IsFollowed = from.ReadBoolean() });
    }

    private static RunChain ReadRequired(ref MessagePackReader reader) =>
        new(reader.ReadCount(), reader.ReadId(), reader.ReadId().OrNull(), reader.ReadId().OrNull(), reader.ReadId());
}
