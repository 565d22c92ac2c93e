using Microsoft.Extensions.Logging;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Jobs;

/// <summary>
/// Finds orphaned schedules: those that this application created from code, but that none of its running instances declares anymore. They
/// are only reported, not deleted, because the instances that declare them may just be scaled to zero.
/// </summary>
internal sealed class OrphanSearch(DeclaredSchedules declared, SwimClient client, ILogger log)
{
    private const int PageSize = 1_000;
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(10);

    private readonly TimeProvider _time = client.Surroundings.Time;
    private DateTimeOffset? _searched;
    private Dictionary<(string Namespace, string Name), DateTimeOffset> _since = [];
    private HashSet<(string Namespace, string Name)> _told = [];

    /// <summary>Gets a message about a schedule that no instance has declared for an hour, or null if there is none.</summary>
    public string? Problem => _told.Count == 0 ? null
        : $"No instance declares the schedule '{_told.First().Name}' any more, and it still runs. {ScheduleLog.OrphanAdvice}.";

    public async Task SearchIfDueAsync(CancellationToken cancel)
    {
        var now = _time.GetUtcNow();
        if (now - (_searched ??= now) < Period) return;
        _searched = now;
        try
        {
            Note(await SearchAsync(cancel).ConfigureAwait(false), now);
        }
        catch (SwimException failure)
        {
            ScheduleLog.NotSearched(log, failure.Message);
        }
    }

    private void Note(List<(string Namespace, string Name)> orphans, DateTimeOffset now)
    {
        _since = orphans.Distinct().ToDictionary(static orphan => orphan, orphan => _since.GetValueOrDefault(orphan, now));
        var old = _since.Where(one => now - one.Value >= ScheduleKeeper.Patience).Select(static one => one.Key).ToHashSet();
        foreach (var orphan in old.Except(_told)) ScheduleLog.Orphaned(log, orphan.Name);
        _told = old;
    }

    private async Task<List<(string Namespace, string Name)>> SearchAsync(CancellationToken cancel)
    {
        var own = declared.All.ToLookup(static one => one.Declaration.Namespace, static one => one.Declaration.Name);
        var orphans = new List<(string, string)>();
        foreach (var space in own.Select(static names => names.Key).DefaultIfEmpty(DeclaredSchedules.DefaultNamespace))
        {
            var names = (await NamesInAsync(space, cancel).ConfigureAwait(false)).Except(own[space]).ToList();
            if (names.Count == 0) continue;
            var all = await client.ListDeclarationsAsync(space, cancel).ConfigureAwait(false);
            var ofOthers = all.Schedules.Where(one => one.Application == declared.Application).Select(static one => one.Name);
            if (all.Incomplete.Length == 0) orphans.AddRange(names.Except(ofOthers).Select(name => (space, name)));
        }

        return orphans;
    }

    private async Task<List<string>> NamesInAsync(string space, CancellationToken cancel)
    {
        var (names, request) = (new List<string>(), new ListSchedulesRequest { Namespace = space, PageSize = PageSize });
        do
        {
            var page = await client.ListSchedulesAsync(request, cancel).ConfigureAwait(false);
            names.AddRange(page.Schedules.Where(IsOwn).Select(static schedule => schedule.Name));
            request.PageToken = page.NextPageToken;
        }
        while (request.PageToken.Length > 0);
        return names;
    }

    private bool IsOwn(Schedule schedule) =>
        !schedule.Paused && schedule.Labels.GetValueOrDefault(DeclaredSchedules.Label) == declared.Application;
}
