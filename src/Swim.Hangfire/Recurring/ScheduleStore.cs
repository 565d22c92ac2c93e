using System.Globalization;
using System.Text;
using System.Text.Json;
using Hangfire;
using Swim.Client.Flows.Compiling;
using Swim.Client.Jobs;
using Swim.Client.Syntax;
using Swim.Hangfire.Jobs;
using Swim.V1;

namespace Swim.Hangfire.Recurring;

/// <summary>Stores recurring jobs as schedules. Each occurrence runs a short task that creates the job.</summary>
internal sealed class ScheduleStore(SecureClient cluster, AllowList allowed, HangfireJobsOptions options)
{
    private const string PlainPrefix = "hf:", HashedPrefix = "hf.";
    private const int ReadableLengthMax = 36, PageSize = 1_000, SimilarNamesMax = 32;

    // The IDs behind the hashed names in the latest list. A name's ID never changes. The dictionary is replaced instead of changed.
    private volatile Dictionary<string, string> _hashedIds = [];

    /// <summary>Returns the name of a recurring job's schedule. An ID that can't be part of a name is hashed.</summary>
    public static string NameOf(string id) => ScheduleSyntax.IsName(PlainPrefix + id)
        ? PlainPrefix + id
        : $"{HashedPrefix}{string.Concat(id.Take(ReadableLengthMax).Select(static unit => char.IsAsciiLetterOrDigit(unit) ? unit : '-'))}"
            + $".{JobIds.HashOf(id)}";

    /// <summary>Returns a schedule if it calls that handler. Any submitter can choose a name, but not the adapter's handlers.</summary>
    public static Schedule? Get(SecureClient cluster, string name, string handler)
    {
        var schedule = cluster.Client.GetScheduleAsync(new() { Name = name, WithDocument = true, IfExists = true }).BlockOrNull();
        if (schedule is not { Name.Length: > 0 } || !cluster.IsAuthenticated(schedule.SavedBy)) return null;
        using var document = JsonDocument.Parse(schedule.DocumentJson, new JsonDocumentOptions { MaxDepth = 1_000 });
        return document.RootElement.TryGetProperty("tasks", out var tasks) && tasks.GetArrayLength() == 1
            && tasks[0].TryGetProperty("tool", out var tool) && tool.ValueEquals(handler) ? schedule : null;
    }

    /// <summary>Returns the ID of a recurring job that differs from this one only in letter case, or null.</summary>
    public string? FindOtherSpelling(string id)
    {
        var name = NameOf(id);
        // The search ignores case, but the hash at the end of a name depends on it.
        var stem = name.StartsWith(HashedPrefix, StringComparison.Ordinal) ? name[..(name.LastIndexOf('.') + 1)] : name;
        var request = new ListSchedulesRequest { NameContains = stem, NamesOfTool = Tools.Occurrence, PageSize = PageSize };
        return cluster.Client.ListSchedulesAsync(request).Block().Schedules
            .Where(other => other.Name.Length == name.Length && other.Name != name).Take(SimilarNamesMax)
            .Select(other => ReadId(other.Name)).OfType<string>()
            .FirstOrDefault(other => other.Equals(id, StringComparison.OrdinalIgnoreCase));
    }

    public RecurringEntry? Find(string id) => Get(NameOf(id)) is { } schedule ? EntryOf(schedule) : null;

    public List<RecurringEntry> List() => [.. ListNames().Select(listed => Get(listed.Name)).OfType<Schedule>().Select(EntryOf)];

    /// <summary>Returns the IDs of all recurring jobs. It reads a schedule only the first time that it sees its hashed name.</summary>
    public List<string> ListIds()
    {
        var (ids, known, hashed) = (new List<string>(), _hashedIds, new Dictionary<string, string>());
        foreach (var listed in ListNames())
        {
            var isPlain = listed.Name.StartsWith(PlainPrefix, StringComparison.Ordinal);
            // An owner that runs 0.7.0 returns whole schedules, and hasn't checked their handlers.
            var id = listed.Cron.Length > 0 ? ReadId(listed.Name)
                : isPlain ? listed.Name[PlainPrefix.Length..]
                : known.GetValueOrDefault(listed.Name) ?? ReadId(listed.Name);
            if (id is null) continue;
            ids.Add(id);
            if (!isPlain) hashed[listed.Name] = id;
        }

        _hashedIds = hashed;
        return ids;
    }

    /// <summary>Creates or replaces a schedule. Saving the same definition again writes nothing.</summary>
    /// <remarks>An existing schedule keeps its creation time and its last execution on Hangfire.</remarks>
    /// <param name="entry">The recurring job.</param>
    /// <param name="checkNewId">Can reject the ID of a recurring job that doesn't exist yet.</param>
    public void Save(RecurringEntry entry, Action<string> checkNewId)
    {
        var payload = entry.Payload;
        if (Get(NameOf(payload.Id)) is { } schedule)
        {
            var old = StoredJson.ReadInput<RecurringPayload>(schedule.InputJson);
            payload = payload with { CreatedAt = old.CreatedAt, LastExecution = old.LastExecution, LastJobId = old.LastJobId };
            if (payload with { SavedCron = old.SavedCron } == old && CronOf(schedule) == entry.Cron) return;
        }
        else
        {
            checkNewId(payload.Id);
        }

        Replace(entry with { Payload = payload });
    }

    /// <summary>Writes a schedule as it is, and returns whether it has been replicated.</summary>
    public bool Replace(RecurringEntry entry) =>
        cluster.Client.CreateScheduleAsync(RequestOf(entry)).Block().Replicated;

    /// <summary>Throws what <see cref="Save"/> would throw, without saving anything.</summary>
    public void Validate(RecurringEntry entry) =>
        cluster.Client.CreateScheduleAsync(new(RequestOf(entry)) { DryRun = true, Replace = false }).Block();

    /// <summary>Returns whether the schedule existed.</summary>
    public bool Remove(string id) =>
        Get(NameOf(id)) is not null && cluster.Client.DeleteScheduleAsync(new() { Name = NameOf(id) }).BlockOrNull() is not null;

    public void RecordTrigger(string id, string jobId) =>
        cluster.Client.TriggerScheduleAsync(new() { Name = NameOf(id), RequestId = Occurrence.RequestIdOf(jobId) }).Block();

    private static string CronOf(Schedule schedule) => ScheduleSyntax.Split(schedule.Cron).Expression;

    private Schedule? Get(string name) => Get(cluster, name, Tools.Occurrence);

    private string? ReadId(string name) => Get(name) is { } schedule ? StoredJson.ReadInput<RecurringPayload>(schedule.InputJson).Id : null;

    private IEnumerable<Schedule> ListNames()
    {
        var request = new ListSchedulesRequest { NameContains = "hf", NamesOfTool = Tools.Occurrence, PageSize = PageSize };
        do
        {
            var page = cluster.Client.ListSchedulesAsync(request).Block();
            if (page.Incomplete) throw ClusterJobs.Incomplete("recurring jobs");
            foreach (var listed in page.Schedules.Where(listed => cluster.IsAuthenticated(listed.SavedBy))) yield return listed;
            request = new(request) { PageToken = page.NextPageToken };
        }
        while (request.PageToken.Length > 0);
    }

    private RecurringEntry EntryOf(Schedule schedule)
    {
        var payload = StoredJson.ReadInput<RecurringPayload>(schedule.InputJson);
        var entry = new RecurringEntry(payload, CronOf(schedule))
        {
            NextExecution = schedule.NextTicks is [var next, ..]
                ? DateTimeOffset.Parse(next, CultureInfo.InvariantCulture).UtcDateTime
                : null,
            LastExecution = payload.LastExecution,
            LastJobId = payload.LastJobId,
            Error = schedule.Problem.Length > 0 ? schedule.Problem : null,
        };
        if (schedule.LastRunId.Length == 0) return entry;
        var run = Reachable.Find(() => cluster.Client.GetAsync(schedule.LastRunId).BlockOrNull());
        return entry with
        {
            LastExecution = StoredJob.TimeOf(schedule.LastRunUnixMs),
            LastJobId = run is null ? null : Occurrence.Of(payload.Id, run)?.JobId,
            // A run can fail without its handler seeing an exception, for example if it keeps crashing its process.
            Error = run is { State: WorkflowState.Failed, Tasks: [.., { Error: { } error }] }
                ? $"{error.Code}: {error.Message}"
                : entry.Error,
        };
    }

    private CreateScheduleRequest RequestOf(RecurringEntry entry)
    {
        var (payload, client) = (entry.Payload with { SavedCron = entry.Cron }, cluster.Client);
        var job = allowed.Load(payload.Call);
        var task = JobRequests.TaskOf(Tools.Occurrence, JobDocument.DefaultAttempts);
        var request = new CreateScheduleRequest
        {
            Name = NameOf(payload.Id),
            Replace = true,
            Cron = ScheduleSyntax.InDialect(ScheduleSyntax.Hangfire, entry.Cron),
            TimeZone = payload.TimeZoneId,
            Overlap = DocumentSyntax.Of<ScheduleOverlap>(ScheduleOverlap.Allow),
            CatchUp = DocumentSyntax.Of<ScheduleCatchUp>(payload.Misfire switch
            {
                MisfireHandlingMode.Strict => ScheduleCatchUp.All,
                MisfireHandlingMode.Ignorable => ScheduleCatchUp.None,
                _ => ScheduleCatchUp.Latest,
            }),
            Document = JobRequests.TextOf(JobRequests.DocumentOf($"Enqueue {JobRequests.NameOf(job)}", task), options.NeedsMajority),
            Format = "json",
            InputJson = Encoding.UTF8.GetString(StoredJson.InputOf(payload, JobRequests.ArgumentsOf(job, payload.Call))),
        };
        client.Environment.Hooks.AddFailureHandler(request, client.Handlers);
        return request;
    }
}
