using System.Collections.Concurrent;
using Swim.Client.Workflows;

namespace Swim.Application.Tests.Workflows;

public sealed record Order(int Id, decimal Total, string[] Lines);

public sealed record Approval(bool Approved);

public sealed record Payment(string Id);

public sealed record Receipt(string Payment, string Parcel);

public interface IBank
{
    [SwimTask("bank:charge")]
    Task<Payment> ChargeAsync(int order, decimal total, TaskContext? task = null);

    [SwimTask("bank:refund")]
    Task RefundAsync(string payment, TaskContext? task = null);
}

/// <summary>Records what handlers have done, once for each idempotency key.</summary>
public sealed class Effects
{
    private readonly ConcurrentQueue<(string Key, string What)> _all = new();

    public List<string> Done => [.. _all.Distinct().Select(static one => one.What)];

    public int Attempts => _all.Count;

    public void Add(TaskContext? task, string what) => _all.Enqueue((task!.IdempotencyKey, what));
}

public sealed class Shop(WorkflowContext wf)
{
    public static readonly SwimEvent<Approval> Approved = new("approval");

    public static SwimBuilder AddTo(SwimBuilder swim, Effects effects)
    {
        swim.Services.AddSingleton(effects);
        return swim.AddTasks<Bank>().AddTasks<Depot>().AddWorkflows<Shop>();
    }

    [SwimWorkflow("checkout")]
    public async Task<Receipt> CheckoutAsync(Order o)
    {
        var paid = await wf.CallAsync((IBank b) => b.ChargeAsync(o.Id, o.Total), undo: (b, payment) => b.RefundAsync(payment.Id));
        if (o.Total > 1000)
        {
            wf.SetStatus("awaiting approval");
            var answer = await wf.WaitForAsync(Approved, TimeSpan.FromDays(3));
            if (!answer.Approved) throw new TaskFailedException("REJECTED", "Not approved.");
        }

        var delivery = DeliverAsync(o);
        if (await Task.WhenAny(delivery, wf.DelayAsync(TimeSpan.FromDays(1))) != delivery)
        {
            try { await wf.CallAsync((Depot d) => d.SayLateAsync(o.Id)); }
            catch (StepFailedException failed) { wf.SetStatus(failed.Code); }
        }

        return new Receipt(paid.Id, await delivery);
    }

    [SwimWorkflow("deliver")]
    public async Task<string> DeliverAsync(Order o)
    {
        await Task.WhenAll(o.Lines.Select(line => wf.CallAsync((Depot d) => d.PackAsync(o.Id, line))));
        return await wf.CallAsync((Depot d) => d.SendAsync(o.Id));
    }
}

public sealed class Bank(Effects effects) : IBank
{
    public Task<Payment> ChargeAsync(int order, decimal total, TaskContext? task = null)
    {
        effects.Add(task, $"charge {total}");
        return Task.FromResult(new Payment($"p{order}"));
    }

    public Task RefundAsync(string payment, TaskContext? task = null)
    {
        effects.Add(task, $"refund {payment}");
        return Task.CompletedTask;
    }
}

public sealed class Depot(Effects effects)
{
    [SwimTask("depot:pack")]
    public ValueTask PackAsync(int order, string line, TaskContext? task = null)
    {
        if (line == "rare" && task!.Attempt == 1) throw task.Snooze(TimeSpan.FromDays(2));
        effects.Add(task, $"pack {line}");
        return ValueTask.CompletedTask;
    }

    [SwimTask("depot:send")]
    public ValueTask<string> SendAsync(int order) => ValueTask.FromResult($"parcel {order}");

    [SwimTask("depot:late", Attempts = 2)]
    public Task SayLateAsync(int order) => throw new TaskFailedException("NO_ADDRESS", $"Order {order} has no address.");
}
