using System.Globalization;
using System.Reflection;
using System.Text;
using Swim.Core.Primitives;
using Swim.Core.Storage;
using Swim.Node.Observability;

namespace Swim.Node.Hosting.Stalls;

/// <summary>
/// Which workflows and schedules were in hand when this node hung or ended. The file has a line for each time: ID, Unix milliseconds and
/// the program's version. Lines of another version do not count, since it may have mended the cause. Of any thread.
/// </summary>
internal sealed class Incidents
{
    public const string FileName = "incidents";

    private const int KeptMax = 1_000;

    // Two that lie further apart are taken for chance.
    private const long RepeatMs = 24 * 60 * 60 * 1_000;

    private static readonly string Version =
        typeof(Incidents).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    private readonly Lock _gate = new();
    private readonly IDisk _disk;
    private readonly LimitLog _log;
    private readonly List<(WorkflowId Id, long AtMs)> _all = [];

    public Incidents(IDisk disk, LimitLog log)
    {
        (_disk, _log) = (disk, log);
        foreach (var line in Encoding.UTF8.GetString(AtomicFile.TryRead(disk, FileName) ?? []).Split('\n'))
        {
            if (line.Trim().Split(' ') is [var name, var time, var version] && version == Version && WorkflowId.TryParse(name, out var id)
                && long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out var atMs))
                _all.Add((id, atMs));
        }
    }

    /// <summary>Those that have stopped the node twice.</summary>
    public IReadOnlyList<WorkflowId> Offenders
    {
        get
        {
            lock (_gate) return [.. _all.Select(static incident => incident.Id).Distinct().Where(HasRepeated)];
        }
    }

    /// <summary>Notes one durably. True where that makes an offender.</summary>
    public bool Note(WorkflowId id, long atMs)
    {
        lock (_gate)
        {
            if (_all.Count >= KeptMax) _all.RemoveAt(0);
            _all.Add((id, atMs));
            Save();
            return HasRepeated(id);
        }
    }

    /// <summary>It was deleted.</summary>
    public void Forget(WorkflowId id)
    {
        lock (_gate)
        {
            if (_all.RemoveAll(incident => incident.Id == id) > 0) Save();
        }
    }

    private bool HasRepeated(WorkflowId id)
    {
        var times = _all.Where(incident => incident.Id == id).Select(static incident => incident.AtMs).Order().ToList();
        return times.Zip(times.Skip(1)).Any(static two => two.Second - two.First <= RepeatMs);
    }

    private void Save()
    {
        try
        {
            var lines = _all.Select(static one => string.Create(CultureInfo.InvariantCulture, $"{one.Id} {one.AtMs} {Version}\n"));
            AtomicFile.Write(_disk, FileName, Encoding.UTF8.GetBytes(string.Concat(lines)));
        }
        catch (Exception failure) when (failure is DiskException or DiskFullException or IOException)
        {
            _log.IncidentsNotSaved(failure.Message);
        }
    }
}
