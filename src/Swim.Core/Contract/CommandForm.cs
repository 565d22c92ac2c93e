using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>Makes the bytes of a command: <c>[type, namespace, place, content, fields…]</c>.</summary>
internal static class CommandForm
{
    // This is far more than a name may have, and small enough for any cell that stores it.
    private const int NamespaceBytesMax = 1_024;

    public delegate T Reading<out T>(ref MessagePackReader reader, string @namespace, WorkflowId id);

    /// <summary>Namespace and ID are those of its subject, unless <paramref name="head"/> gives others.</summary>
    public static WireForm<T> Of<T>(int fields, Packed.Writing<T> write, Reading<T> read, Func<T, (string, WorkflowId)>? head = null)
        where T : Command => new(
        3 + fields,
        (ref to, command) =>
        {
            var (@namespace, id) = head?.Invoke(command) ?? command.Subject;
            to.Write(@namespace);
            to.WriteIdFields(id);
            write(ref to, command);
        },
        (ref from) => read(ref from, from.ReadText(NamespaceBytesMax), from.ReadIdFields()));
}
