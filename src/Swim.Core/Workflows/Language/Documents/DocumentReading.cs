using System.Diagnostics.CodeAnalysis;

namespace Swim.Core.Workflows;

/// <summary>The result of parsing a JSON or YAML document: either the tree, or the first error. Exactly one of the two is set.</summary>
internal sealed record DocumentReading
{
    /// <summary>Creates the result for a document that was parsed successfully.</summary>
    public DocumentReading(DocumentNode root) => Root = root;

    /// <summary>Creates the result for a document that couldn't be parsed.</summary>
    public DocumentReading(DocumentError error) => Error = error;

    /// <summary>The tree, or null if parsing failed.</summary>
    public DocumentNode? Root { get; }

    /// <summary>The error, or null if parsing succeeded.</summary>
    public DocumentError? Error { get; }

    /// <summary>Returns true and the tree if parsing succeeded, and otherwise false and the error.</summary>
    public bool TryGet([NotNullWhen(true)] out DocumentNode? root, [NotNullWhen(false)] out DocumentError? error)
    {
        (root, error) = (Root, Error);
        return root is not null;
    }
}
