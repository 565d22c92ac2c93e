using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Builds the MessagePack encoding with which a command is forwarded to another node. All commands share the layout <c>[type, namespace,
/// place, content, fields…]</c>, where <c>place</c> and <c>content</c> are the two halves of a workflow ID.
/// </summary>
internal static class CommandForm
{
    // This is far longer than any valid namespace, yet small enough to fit in every stored record that contains a namespace.
    private const int NamespaceBytesMax = 1_024;

    /// <summary>Decodes a command's own fields, after the shared namespace and ID have been read.</summary>
    public delegate T FieldReader<out T>(ref MessagePackReader reader, string @namespace, WorkflowId id);

    /// <summary>
    /// Creates the encoding of a command with <c>fields</c> fields of its own. The namespace and ID come from <c>Command.Subject</c>,
    /// unless <paramref name="selectSubject"/> supplies others.
    /// </summary>
    public static WireForm<T> Of<T>(
        int fields, Packed.Writing<T> write, FieldReader<T> read, Func<T, (string, WorkflowId)>? selectSubject = null)
        where T : Command => new(
        3 + fields,
        (ref to, command) =>
        {
            var (@namespace, id) = selectSubject?.Invoke(command) ?? command.Subject;
            to.Write(@namespace);
            to.WriteIdFields(id);
            write(ref to, command);
        },
        (ref from) => read(ref from, from.ReadText(NamespaceBytesMax), from.ReadIdFields()));
}
