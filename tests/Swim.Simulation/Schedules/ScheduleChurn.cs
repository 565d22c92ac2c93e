using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Checkers;
using Swim.Simulation.Checkers.Schedules;
using Swim.Simulation.Everything;

namespace Swim.Simulation.Schedules;

/// <summary>A client that keeps replacing and deleting a large schedule, and often reuses its name just as it is being collected.</summary>
internal sealed class ScheduleChurn(Simulator cluster, string name, TimeSpan until) : IObserver
{
    private const int Count = 3;

    private readonly Caller _caller = new(cluster, name);
    private readonly ScheduleCommand _delete = new(Caller.Namespace, name, ScheduleAction.Delete);
    private bool _awaitsCollection;

    public static IChecker Start(Simulator cluster, TimeSpan until, bool expectsCollection)
    {
        var clients = Enumerable.Range(0, Count).Select(number => new ScheduleChurn(cluster, $"churn-{number}", until)).ToList();
        foreach (var client in clients)
        {
            cluster.World.Observers.Add(client);
            client._caller.After(TimeSpan.FromSeconds(4), () => client._caller.Repeat(TimeSpan.FromSeconds(3), client.TryEdit));
        }

        return new OnlyLastVersionStaysChecker(clients.ConvertAll(static client => client._delete.Id), expectsCollection);
    }

    /// <summary>Returns a JSON string that is too large to be stored inline.</summary>
    public static byte[] LargeInput(int extraBytes) => Encoding.UTF8.GetBytes($"\"{new string('x', Blob.InlineBytesMax + extraBytes)}\"");

    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell.Key.Kind != CellKind.Tombstone || cell.Key.Workflow != _delete.Id || cluster.Elapsed >= until) return;
        _awaitsCollection = false;
        if (_caller.Prng.Chance(500)) _caller.After(TimeSpan.Zero, Save);
    }

    private bool TryEdit()
    {
        if (cluster.Elapsed >= until) return false;
        if (_awaitsCollection) return true;
        if (_caller.Prng.Chance(700)) Save();
        else _caller.Ask(_delete, reply => _awaitsCollection = reply is ScheduleShown && _caller.Prng.Chance(500));
        return true;
    }

    // There are few inputs, so a version often needs the chunks that an earlier one has freed. Simulated nodes never fire this expression.
    private void Save() => _caller.Ask(_delete with
    {
        Action = ScheduleAction.Replace,
        Timing = new("@yearly"),
        Definition = Documents.Job(name).Definition,
        Input = LargeInput(_caller.Prng.Chance(150) ? Blob.ChunkBytes : _caller.Prng.Next(3)),
    });
}
