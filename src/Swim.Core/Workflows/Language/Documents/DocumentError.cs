namespace Swim.Core.Workflows;

/// <summary>Describes why a document was rejected, and where the problem is.</summary>
/// <param name="Code">One of the <see cref="DocumentErrorCode"/> values, which is also the name of the resulting gRPC status.</param>
/// <param name="Message">A message that says what is wrong and how to fix it, without the location.</param>
/// <param name="Line">The line number, starting at 1, or 0 if the error applies to the whole document.</param>
/// <param name="Column">The column in characters, starting at 1, or 0 if the error applies to the whole document.</param>
/// <param name="Path">The JSON path from the root, such as <c>$.tasks[2].timeout_ms</c>.</param>
internal sealed record DocumentError(string Code, string Message, int Line, int Column, string Path)
{
    /// <summary>The name that the author probably meant, or an empty string if no name is similar.</summary>
    public string Suggestion { get; init; } = "";

    /// <summary>Formats the location and the message as one line, as clients display it.</summary>
    public override string ToString() => Line == 0 ? Message : $"line {Line}, column {Column} ({Path}): {Message}";
}

/// <summary>The values of <c>Code</c> in a <see cref="DocumentError"/>.</summary>
internal static class DocumentErrorCode
{
    /// <summary>The document is invalid, and must be corrected.</summary>
    public const string InvalidArgument = "INVALID_ARGUMENT";

    // Error: UNIMPLEMENTED (request). The node doesn't support this call or document feature.
    // Status: 501, `UNIMPLEMENTED`
    // Remedy: Remove the feature, or upgrade if a newer version has it.
    /// <summary>The document uses a feature that this version doesn't implement.</summary>
    public const string Unimplemented = "UNIMPLEMENTED";

    // Error: RESOURCE_EXHAUSTED (request). The document exceeds a [limit](docs/reference/documents.md#limits), or the request exceeds 40
    // MiB (16 MiB as a JSON message).
    // Status: 413, `RESOURCE_EXHAUSTED`
    // Remedy: Split the work, or pass an ID or URL instead of the data.
    /// <summary>The document exceeds a limit on size, depth or length.</summary>
    public const string ResourceExhausted = "RESOURCE_EXHAUSTED";

    // Error: PERMISSION_DENIED (authorization). No reachable node allows `shell:exec`.
    // Remedy: Enable `AllowShell` on a node.
    /// <summary>The document is valid, but uses a feature that is disabled on this node.</summary>
    public const string PermissionDenied = "PERMISSION_DENIED";
}
