using System.Collections.Concurrent;
using System.Diagnostics;
using Swim.Client;
using Swim.Client.Jobs;

namespace Swim.Chaos;

/// <summary>
/// Sends parcels until the file <c>end</c> appears, records the runs that it sees blocked, and then checks the ledger. Some runs wait
/// before the change, and some between its halves, until the script has begun the next wave.
/// </summary>
internal sealed class Senders(IReadOnlyList<ServerAddress> servers, string folder, TimeSpan patience) : IDisposable
{
    private const int Signals = 2;

    // A slow machine gets fewer runs, and no growing backlog.
    private const int MovingMax = 10;

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(250);
    private static readonly string[] Steps = ["taken", "screened", "packed", "posted", "flown"];

    private readonly Callers _callers = new(servers, TimeSpan.FromSeconds(10));
    private readonly ConcurrentDictionary<string, bool> _moving = new();
    private readonly Ledger _ledger = new(Path.Combine(folder, "ledger"));

    private int Wave => Directory.GetFiles(folder, "wave-*").Length;

    private bool IsOver => File.Exists(Path.Combine(folder, "end"));

    /// <summary>Returns true if each run has succeeded with all of the change or none, and only the former were blocked.</summary>
    public async Task<bool> RunAsync()
    {
        var runs = new List<Task<string>>();
        while (!IsOver)
        {
            if (_moving.Count < MovingMax) runs.Add(SendAsync(runs.Count));
            await Task.Delay(Pace).ConfigureAwait(false);
        }

        var parcels = await Task.WhenAll(runs).ConfigureAwait(false);
        var entries = _ledger.Read();
        var faults = parcels.Select(parcel => Audit(parcel, entries)).OfType<string>().ToList();
        foreach (var fault in faults) await Console.Error.WriteLineAsync(fault).ConfigureAwait(false);
        return faults.Count == 0;
    }

    public void Dispose() => _callers.Dispose();

    private static string? Audit(string parcel, ILookup<(string Order, string Kind), LedgerEntry> entries)
    {
        var effects = Steps.SelectMany(kind => entries[(parcel, kind)].DistinctBy(static entry => entry.Key));
        var path = string.Join(' ', effects.Select(static entry => entry.Kind));
        var blocks = string.Join(' ', entries[(parcel, "blocked")].Select(static entry => entry.Detail));
        return (path, blocks) is ("taken packed posted", "") or ("taken screened packed flown", "" or "WORKER_TOO_OLD")
            ? null
            : $"{parcel} has the steps '{path}' and the blocks '{blocks}'";
    }

    private async Task<string> SendAsync(int number)
    {
        var wave = Wave;
        var heldSignal = number % (Signals + 1);
        var parcel = $"wave{wave}-hold{heldSignal}-{number}";
        var id = "";
        _moving[parcel] = true;
        await _callers.InsistAsync(async client =>
        {
            var run = await client.EnqueueAsync<OldParcel>(method => method.SendAsync(parcel), new() { Key = parcel }).ConfigureAwait(false);
            id = run.Id;
        }).ConfigureAwait(false);
        for (var signal = 0; signal < Signals; signal++)
        {
            if (signal == heldSignal) await HoldAsync(parcel, wave).ConfigureAwait(false);
            var go = new V1.SignalWorkflowRequest { WorkflowId = id, Name = OldParcel.Go.Name, EventId = $"{signal}", PayloadJson = "true" };
            await _callers.InsistAsync(client => client.SignalAsync(go)).ConfigureAwait(false);
        }

        await FollowAsync(parcel, id).ConfigureAwait(false);
        return parcel;
    }

    private async Task HoldAsync(string parcel, int wave)
    {
        _moving.TryRemove(parcel, out _);
        while (Wave == wave && !IsOver) await Task.Delay(LookPeriod).ConfigureAwait(false);
        _moving[parcel] = true;
    }

    private async Task FollowAsync(string parcel, string id)
    {
        var watch = Stopwatch.StartNew();
        var hasSucceeded = false;
        while (!hasSucceeded)
        {
            if (watch.Elapsed > patience) throw new TimeoutException($"{parcel} ({id}) has not succeeded.");
            await Task.Delay(LookPeriod).ConfigureAwait(false);
            await _callers.InsistAsync(LookAsync).ConfigureAwait(false);
        }

        var wasBlocked = !_moving.TryRemove(parcel, out _);
        if (wasBlocked) _ledger.Add(new LedgerEntry(parcel, "resumed", "", ""));

        async Task LookAsync(SwimClient client)
        {
            hasSucceeded = (await client.GetAsync(id).ConfigureAwait(false)).State == V1.WorkflowState.Succeeded;
            var status = await client.GetStatusAsync(new() { WorkflowId = id }).ConfigureAwait(false);
            if (status.BlockedCode.Length == 0) return;
            _ledger.Add(new LedgerEntry(parcel, "blocked", "", status.BlockedCode));
            _moving.TryRemove(parcel, out _);
        }
    }
}
