using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Says where the work of a finished run goes on, in a chain of runs that counts as one piece of work. The run's tombstone keeps this
/// value, because the run's own outcome says nothing about the chain.
/// </summary>
/// <param name="First">The chain's first run, which knows the newest run.</param>
/// <param name="Later">The latest run that the finished run knows of.</param>
/// <param name="Number">The position of <paramref name="Later"/> in the chain.</param>
internal sealed record ChainPointer(WorkflowId First, WorkflowId Later, long Number)
{
    private const int Fields = 3;

    public static void Write(ref MessagePackWriter writer, ChainPointer pointer)
    {
        writer.WriteArrayHeader(Fields);
        writer.WriteId(pointer.First);
        writer.WriteId(pointer.Later);
        writer.Write(pointer.Number);
    }

    public static ChainPointer Read(ref MessagePackReader reader) =>
        reader.ReadFields(Fields, static (ref from) => new ChainPointer(from.ReadId(), from.ReadId(), from.ReadCount()));
}
