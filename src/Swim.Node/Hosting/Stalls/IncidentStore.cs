using System.Globalization;
using System.Reflection;
using System.Text;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Node.Observability;

namespace Swim.Node.Hosting.Stalls;

/// <summary>
/// Records which workflow or schedule the node was processing each time that it hung or crashed. One that does so twice within a day is
/// quarantined at the next startup. This class is thread-safe.
/// </summary>
/// <remarks>
/// The file has one line per incident, with the ID, the time in Unix milliseconds and the program's version. Lines from another version are
/// ignored, because this version may have fixed the cause.
/// </remarks>
internal sealed class IncidentStore
{
    public const string FileName = "incidents";

    private const int KeptMax = 1_000;

    // Two incidents that are further apart than this are considered a coincidence.
    private const long RepeatWindowMs = 24 * 60 * 60 * 1_000;

    private static readonly string Version =
        typeof(IncidentStore).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    private readonly Lock _gate = new();
    private readonly IDisk _disk;
    private readonly LimitLog _log;
    private readonly List<(WorkflowId Id, long AtMs)> _incidents = [];

    public IncidentStore(IDisk disk, LimitLog log)
    {
        (_disk, _log) = (disk, log);
        foreach (var line in Encoding.UTF8.GetString(AtomicFile.TryRead(disk, FileName) ?? []).Split('\n'))
        {
            if (line.Trim().Split(' ') is [var name, var time, var version] && version == Version && WorkflowId.TryParse(name, out var id)
                && long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out var atMs))
                _incidents.Add((id, atMs));
        }
    }

    /// <summary>The workflows and schedules that have stopped the node twice.</summary>
    public IReadOnlyList<WorkflowId> IdsToQuarantine
    {
        get
        {
            lock (_gate) return [.. _incidents.Select(static incident => incident.Id).Distinct().Where(HasRepeated)];
        }
    }

    /// <summary>Records an incident durably. Returns true if the workflow or schedule must now be quarantined.</summary>
    public bool Record(WorkflowId id, long atMs)
    {
        lock (_gate)
        {
            if (_incidents.Count >= KeptMax) _incidents.RemoveAt(0);
            _incidents.Add((id, atMs));
            Save();
            return HasRepeated(id);
        }
    }

    /// <summary>Removes the incidents of a workflow or schedule that has been deleted.</summary>
    public void Remove(WorkflowId id)
    {
        lock (_gate)
        {
            if (_incidents.RemoveAll(incident => incident.Id == id) > 0) Save();
        }
    }

    private bool HasRepeated(WorkflowId id)
    {
        var times = _incidents.Where(incident => incident.Id == id).Select(static incident => incident.AtMs).Order().ToList();
        return times.Zip(times.Skip(1)).Any(static pair => pair.Second - pair.First <= RepeatWindowMs);
    }

    private void Save()
    {
        try
        {
            var lines = _incidents
                .Select(static incident => string.Create(CultureInfo.InvariantCulture, $"{incident.Id} {incident.AtMs} {Version}\n"));
            AtomicFile.Write(_disk, FileName, Encoding.UTF8.GetBytes(string.Concat(lines)));
        }
        catch (Exception failure) when (failure is DiskException or DiskFullException or IOException)
        {
            _log.IncidentsNotSaved(failure.Message);
        }
    }
}
