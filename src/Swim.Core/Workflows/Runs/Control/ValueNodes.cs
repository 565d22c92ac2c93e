using System.Collections;
using System.Globalization;
using System.Text.Json.Nodes;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Creates and navigates the <c>DocumentNode</c> values that are computed while expressions are evaluated. These values don't come from a
/// document, so their line and column are zero.
/// </summary>
internal static class ValueNodes
{
    public static readonly DocumentNode Null = DocumentNode.Null(0, 0);

    public static DocumentNode Of(string text) => DocumentNode.Text(text, 0, 0);

    public static DocumentNode Of(long number) => DocumentNode.Number(number.ToString(CultureInfo.InvariantCulture), 0, 0);

    public static DocumentNode Of(ReadOnlyMemory<byte> json) => JsonDocumentReader.Read(json.Span).Root ?? Null;

    public static DocumentNode OfJson(JsonNode? json) => Of(CanonicalJson.Write(json));

    public static DocumentNode Map(params IEnumerable<(string Name, DocumentNode Value)> members) =>
        DocumentNode.Map([.. members.Select(static member => new DocumentMember(member.Name, 0, 0, member.Value))], 0, 0);

    /// <summary>Returns the value at the end of a path, or null if a segment of the path doesn't exist.</summary>
    public static DocumentNode? At(this DocumentNode value, params IEnumerable<string> steps) =>
        steps.Aggregate((DocumentNode?)value, static (node, step) => node is null ? null : ChildAt(node, step));

    private static DocumentNode? ChildAt(DocumentNode node, string step)
    {
        if (node.Kind == DocumentKind.List)
            return ValueReference.TryIndex(step, node.Items.Count, out var index) ? node.Items[index] : null;
        if (node.Members is LazyResultList<DocumentMember> lazy)
            return lazy.Child.Definition!.Find(step) is { } task ? lazy[task.Index].Value : null;
        return node.Find(step);
    }
}

/// <summary>A list of the results of a child workflow's elements, which reads each result only when it is accessed.</summary>
internal sealed class LazyResultList<T>(WorkflowCells child, Func<int, T> read) : IReadOnlyList<T>
{
    public WorkflowCells Child => child;

    public int Count { get; } = child.Run!.Rules.Elements.Count;

    public T this[int index] => read(index);

    public IEnumerator<T> GetEnumerator() => Enumerable.Range(0, Count).Select(read).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
