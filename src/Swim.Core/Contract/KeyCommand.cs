using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>A command about a job key, which goes to the owners of that key's bucket.</summary>
internal abstract record KeyCommand(string Namespace, string Key) : BucketCommand
{
    /// <summary>
    /// The placement hash of the key. It is the first half of the ID of a workflow that has this key and the default key rule.
    /// </summary>
    public ulong Place => WorkflowId.PlaceOf(Namespace, Key);

    internal override int Bucket => Buckets.BucketOf(Place);

    internal override (string Namespace, WorkflowId Id) Subject => (Namespace, default);
}
