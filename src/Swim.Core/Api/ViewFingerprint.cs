using Swim.Core.Contract;

namespace Swim.Core.Api;

/// <summary>
/// Computes a hash of a workflow's view. A watching client sends back the fingerprint of its last view, so that the node can wait until the
/// view differs.
/// </summary>
internal static class ViewFingerprint
{
    /// <summary>
    /// Returns a hash of everything in the view except past attempts. It is equal on nodes that show the same view, and is never zero.
    /// </summary>
    public static ulong Fingerprint(this WorkflowView view) => new ViewHasher().Of(view);
}
