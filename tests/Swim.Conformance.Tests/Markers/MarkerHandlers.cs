using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Swim.Client.Workflows;

namespace Swim.Conformance.Tests.Markers;

/// <summary>A value with a marked member, and a copy of that member in free text.</summary>
public sealed record Parcel([SwimSensitive] string Secret, string Note);

/// <summary>The C# handlers of the marker mode in tests/conformance/README.md, and those that only C# has.</summary>
public sealed class MarkerHandlers(SwimClient client, TaskCompletionSource gate)
{
    public const string Document = """
        tasks:
          - { id: use, tool: 'csharp:use', arguments: { token: $INPUT.token } }
          - { id: copy, foreach: [$INPUT.token], tool: 'builtin:echo', arguments: { value: $ITEM } }
        """;

    public static readonly Action<ILogger, string, Exception?> LogValue =
        LoggerMessage.Define<string>(LogLevel.Warning, 1, "Using {Value}");

    [SwimTask("csharp:start", Attempts = 1)]
    public async Task<TaskResult<object>> StartAsync([SwimSensitive] string token, string customer, string account)
    {
        var headers = new Dictionary<string, string> { ["customer"] = customer };
        var options = new JobOptions { Key = $"csharp-{customer}", ConcurrencyKey = customer, Headers = headers, Backoff = TimeSpan.Zero };
        var first = await client.EnqueueAsync((MarkerHandlers h) => h.Use(token, default!), options);
        await client.EnqueueAsync<MarkerHandlers>(h => h.Fail(token), new() { After = first.Workflow.Id });
        await client.Workflow(account).SignalAsync(MarkerAccount.Deposit, new Parcel($"{token[..16]}-csharp", customer));
        return TaskResult.Workflow<object>(Document, new { token });
    }

    [SwimTask("csharp:use", Attempts = 2, Concurrency = 1, ConcurrencyBy = "token", Rate = "100/s", RateBy = "token", FairnessBy = "token")]
    public Parcel Use([SwimSensitive] string token, TaskContext task)
    {
        LogValue(task.Logger, token, null);
        task.ReportProgress(0.5, $"Using {token}");
        task.Checkpoint(new { last = token });
        if (task.Attempt == 1) throw new IOException($"Rejected {Uri.EscapeDataString(token)}", new FormatException(token));
        return new Parcel($"{token[..16]}-result", $"Used {token}");
    }

    [SwimTask("csharp:fail", Attempts = 1)]
    public void Fail([SwimSensitive] string token) => throw new KeyNotFoundException($"No entry for {token}");

    [SwimTask("csharp:hold", Concurrency = 1, ConcurrencyBy = "token")]
    public async Task HoldAsync([SwimSensitive] string token, TaskContext task)
    {
        task.ReportProgress(0.5, $"Holding {token}");
        task.Checkpoint(new { last = token });
        await gate.Task.WaitAsync(task.CancellationToken);
    }

    [SwimTask("csharp:echo")]
    public string Echo(string text, TaskContext task)
    {
        LogValue(task.Logger, text, null);
        return text;
    }

    [SwimTask("csharp:alert")]
    public string Alert(JobFailure failure, TaskContext task) => Echo(failure.Message, task);
}

/// <summary>An entity that passes its secrets through every feature of workflow methods.</summary>
public sealed class MarkerAccount(WorkflowContext wf)
{
    public static readonly SwimEvent<Parcel> Deposit = new("deposit");
    public static readonly SwimRequest<Parcel, Parcel> Exchange = new("exchange");
    public static readonly SwimEvent<int> Close = new("close");

    [SwimWorkflow("account")]
    public async Task RunAsync([SwimSensitive] string token)
    {
        var isClosed = false;
        wf.On(Deposit, parcel => wf.SetStatus(parcel));
        wf.On(Exchange, parcel => new Parcel($"{parcel.Secret}-reply", $"For {token}"));
        wf.On(Close, _ => isClosed = true);
        MarkerHandlers.LogValue(wf.Logger, token, null);
        await wf.CallAsync((MarkerAccount a) => a.ChildAsync(token));
        await wf.EnqueueAsync<MarkerHandlers>(h => h.Fail(token));
        await wf.WaitUntilAsync(() => isClosed);
        wf.ContinueAs((MarkerAccount a) => a.FinishAsync(token));
    }

    [SwimWorkflow("account-child")]
    public async Task<string> ChildAsync(string text) => await wf.CallAsync((MarkerHandlers h) => h.Echo(text, default!));

    [SwimWorkflow("account-crash")]
    public async Task CrashAsync([SwimSensitive] string token)
    {
        await wf.CallAsync((MarkerHandlers h) => h.Echo(token, default!));
        throw new FormatException($"Invalid {token}");
    }

    [SwimWorkflow("account-finish")]
    public Task FinishAsync([SwimSensitive] string token) => throw new TaskFailedException("CLOSED", $"Closed {token}");
}
