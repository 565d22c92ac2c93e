using System.Diagnostics.Metrics;

namespace Swim.Node.Observability;

/// <summary>
/// The metrics of one node, on the meter <see cref="MeterName"/>. The instruments have their Prometheus names. Every label has a small,
/// bounded set of values. Each metric must be listed in docs/reference/metrics.md.
/// </summary>
internal sealed class NodeMetrics
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "Swim.Orchestrator";

    private readonly Counter<long> _apiCalls;

    public NodeMetrics(IMeterFactory meters, Counters counters)
    {
        Meter = meters.Create(MeterName);
        Tasks = new TaskMetrics(Meter);
        Rejections = new RejectedSubmissions(Meter, TimeProvider.System);
        Peers = new PeerMetrics(Meter);
        Membership = new MembershipMetrics(Meter);
        Log = new LogMetrics(Meter);
        Pools = new PoolMetrics(Meter);

        // Labels: method, status
        // Watch: Watch for a rise in `ResourceExhausted` or `Unavailable`.
        _apiCalls = Meter.CreateCounter<long>("swim_api_calls_total",
            description: "Completed API calls. The status is `Aborted` if the client disconnected.");

        // Labels: event
        // Watch: See the values of the `event` label below.
        Meter.CreateObservableCounter(
            "swim_events_total",
            () => counters.Snapshot().Where(static count => !IsConnectionError(count.Key))
                .Select(static count => Labelled(count.Value, "event", count.Key)), description: "The counters that `swim status` shows.");

        // Labels: fault
        // Watch: If it rises, look for a port scanner or a client that doesn't use HTTP.
        Meter.CreateObservableCounter(
            "swim_connection_faults_total",
            () => counters.Snapshot().Where(static count => IsConnectionError(count.Key))
                .Select(static count => Labelled(count.Value, "fault", count.Key[ConnectionErrorCounter.Prefix.Length..])),
            description: "Connections closed because of a protocol error, a reset or a slow sender.");
    }

    /// <summary>The node's own meter.</summary>
    public Meter Meter { get; }

    /// <summary>The metrics of workflows and tasks.</summary>
    public TaskMetrics Tasks { get; }

    /// <summary>The submissions that the cluster couldn't accept.</summary>
    public RejectedSubmissions Rejections { get; }

    /// <summary>The metrics of the traffic between nodes, over gRPC and UDP.</summary>
    public PeerMetrics Peers { get; }

    /// <summary>The metrics of the membership protocol.</summary>
    public MembershipMetrics Membership { get; }

    /// <summary>The metrics of the write-ahead log and the disk.</summary>
    public LogMetrics Log { get; }

    /// <summary>The metrics of elastic pools and MCP servers.</summary>
    public PoolMetrics Pools { get; }

    /// <summary>
    /// Records a zero for each counter whose labels are known in advance, because a rate query misses the first increment of a new series.
    /// Call this after a listener has subscribed.
    /// </summary>
    public void BeginAtZero()
    {
        Tasks.BeginAtZero();
        Rejections.BeginAtZero();
        Peers.BeginAtZero();
        Membership.BeginAtZero();
        Log.BeginAtZero();
    }

    public void ApiCall(string route, string status) => _apiCalls.Add(1, Label("method", route), Label("status", status));

    internal static KeyValuePair<string, object?> Label(string name, string value) => new(name, ControlCharacters.Escape(value));

    internal static Measurement<long> Labelled(long value, string label, string name) => new(value, Label(label, name));

    private static bool IsConnectionError(string counter) => counter.StartsWith(ConnectionErrorCounter.Prefix, StringComparison.Ordinal);
}
