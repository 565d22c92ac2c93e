namespace Swim.Client.Values;

/// <summary>
/// Holds what <see cref="LostDataDetector"/> needs to remember while one value is serialized. The serializer passes no state to its
/// callbacks, so the scope is ambient.
/// </summary>
internal sealed class WriteScope : IDisposable
{
    // Synchronous writes avoid the cost of an AsyncLocal. They can happen inside an asynchronous write, so they take precedence.
    [ThreadStatic]
    private static WriteScope? _onThread;

    private static readonly AsyncLocal<WriteScope?> InFlow = new();

    private readonly WriteScope? _outer = _onThread;

    // The number of open objects that have computed members, and the position among them of the one that is writing such a member.
    private int _depth;
    private int _computedAt;

    public static WriteScope Current => _onThread ?? InFlow.Value ?? new WriteScope();

    /// <summary>Gets whether the serializer is inside a computed member. That JSON isn't read back, so it can't lose anything.</summary>
    public bool IsInComputedMember => _computedAt > 0;

    /// <summary>Gets the objects that have already been compared with a copy, as parts of a larger object.</summary>
    public HashSet<object> Verified => field ??= new(ReferenceEqualityComparer.Instance);

    /// <summary>Gets the collections whose custom comparer is restored by the object that holds them.</summary>
    public HashSet<object> KeepsComparer => field ??= new(ReferenceEqualityComparer.Instance);

    /// <summary>Gets the objects whose copy has failed.</summary>
    public HashSet<object> Uncopyable => field ??= new(ReferenceEqualityComparer.Instance);

    public static WriteScope BeginOnThread() => _onThread = new WriteScope();

    /// <summary>Starts a scope that lasts until the calling asynchronous method returns.</summary>
    public static void BeginInFlow() => InFlow.Value = new WriteScope();

    public void EnterObject() => _depth++;

    public void EnterMember(bool isComputed)
    {
        if (_computedAt == 0 || _computedAt == _depth) _computedAt = isComputed ? _depth : 0;
    }

    public void LeaveObject()
    {
        EnterMember(isComputed: false);
        _depth--;
    }

    public void Dispose() => _onThread = _outer;
}
