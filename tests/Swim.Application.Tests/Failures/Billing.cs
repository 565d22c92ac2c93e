namespace Swim.Application.Tests.Failures;

public sealed record Hold(int Order, string Id);

/// <summary>The error codes with which handlers fail, by what they write into the journal.</summary>
public sealed class Outages : Dictionary<string, string>;

public sealed class Billing(Journal journal, Outages outages)
{
    public static FlowStep<int, Hold> Reserving { get; } = Flow.Step((Billing b, int order) => b.Reserve(order));

    public static FlowStep<Hold, int> Charging { get; } = Flow.Step((Billing b, Hold hold) => b.Charge(hold.Order));

    public static FlowStep<int, int> Shipping { get; } = Flow.Step((Billing b, int order) => b.Ship(order));

    /// <summary>Reserves and charges, each with its undo.</summary>
    public static Flow<int, int> Paying { get; } = Reserving.Undo(Flow.Step((Billing b, Hold hold) => b.Release(hold.Id)))
        .Then(Charging.Undo(Flow.Step((Billing b, int order) => b.Refund(order))));

    public static SwimTestCluster Cluster(out Journal journal, out Outages outages, int nodes = 1)
    {
        var failing = outages = [];
        return Clusters.Mailing(out journal, swim => swim.AddTasks<Billing>().Services.AddSingleton(failing), new() { Nodes = nodes });
    }

    [SwimTask("stock:reserve")]
    public Hold Reserve(int order) => Do($"reserve {order}", new Hold(order, $"h{order}"));

    [SwimTask("stock:release")]
    public void Release(string hold) => Do($"release {hold}", 0);

    [SwimTask("billing:charge")]
    public int Charge(int order) => Do($"charge {order}", order);

    [SwimTask("billing:delegate")]
    public static TaskResult<int> Delegate() => TaskResult.Workflow(Charging, new Hold(7, ""));

    [SwimTask("billing:refund")]
    public void Refund(int order) => Do($"refund {order}", 0);

    [SwimTask("billing:void")]
    public void Void(FlowUndo<Hold, int> undo) => Do($"void {undo.Input.Id} {undo.Output} {undo.HasSucceeded} {undo.Key}", 0);

    [SwimTask("shop:ship")]
    public int Ship(int order) => Do($"ship {order}", order);

    private T Do<T>(string what, T result)
    {
        journal.Add(what);
        return outages.TryGetValue(what, out var code)
            ? throw new TaskFailedException(code, $"No {what}.") { Retryable = code != "DECLINED" }
            : result;
    }
}
