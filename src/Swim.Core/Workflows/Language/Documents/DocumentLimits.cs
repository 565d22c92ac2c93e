using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// The limits that apply while a JSON or YAML document is parsed. They bound the cost of untrusted input before it is validated.
/// </summary>
internal static class DocumentLimits
{
    /// <summary>The maximum nesting depth of objects and arrays. It makes recursion over a document safe.</summary>
    public const int DepthMax = JsonRewriter.DepthMax;

    /// <summary>The size limit for a JSON document, in bytes.</summary>
    public const int JsonBytesMax = 16 * 1024 * 1024;

    /// <summary>The maximum number of values in a JSON document.</summary>
    public const int JsonNodesMax = JsonRewriter.ValuesMax;

    /// <summary>The size limit for a YAML document, in bytes.</summary>
    public const int YamlBytesMax = 1024 * 1024;

    /// <summary>The maximum number of values in a YAML document.</summary>
    public const int YamlNodesMax = 50_000;
}
