using Swim.Core.Contract;

namespace Swim.Core.Api;

/// <summary>Tells whether two views of a workflow show the same.</summary>
public static class ViewFingerprint
{
    /// <summary>Names all that a view shows but past attempts, which nodes of earlier versions do not see: equal on nodes that show the same; never zero.</summary>
    public static ulong Fingerprint(this WorkflowView view) => new ViewHasher().Of(view);
}
