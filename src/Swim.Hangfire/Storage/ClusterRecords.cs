using System.Text;
using Swim.Client.Flows.Compiling;
using Swim.Client.Syntax;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Recurring;
using Swim.V1;

namespace Swim.Hangfire.Storage;

/// <summary>
/// Stores small values in the cluster by name. Each is the input of a schedule that never runs, because a schedule is the only thing that
/// a client can replace. The last write of a value wins.
/// </summary>
internal sealed class ClusterRecords(SecureClient cluster)
{
    // A schedule must name a handler that the workers have. Only the application can name this one, so nobody else can forge a record.
    // It isn't the handler of occurrences, so no version of the adapter takes a record for a recurring job.
    private const string Tool = Tools.Link;
    private const int PageSize = 100;

    /// <summary>Returns a record, or null if the reachable nodes don't have it.</summary>
    public T? Find<T>(string name)
        where T : class => Reachable.Find(() => Get<T>(name));

    /// <summary>Lists the records of the reachable nodes. With <paramref name="requiresAll"/>, throws if there may be more.</summary>
    public List<T> List<T>(string prefix, bool requiresAll = false)
        where T : class
    {
        var records = new List<T>();
        var request = new ListSchedulesRequest { NameContains = prefix, NamesOfTool = Tool, PageSize = PageSize };
        do
        {
            var page = cluster.Client.ListSchedulesAsync(request).Block();
            if (page.Incomplete && requiresAll) throw ClusterJobs.Incomplete("the fields of recurring jobs");
            records.AddRange(page.Schedules.Where(schedule => schedule.Name.StartsWith(prefix, StringComparison.Ordinal))
                .Select(schedule => requiresAll ? Get<T>(schedule.Name) : Find<T>(schedule.Name)).OfType<T>());
            request = new(request) { PageToken = page.NextPageToken };
        }
        while (request.PageToken.Length > 0);
        return records;
    }

    /// <summary>Returns whether the record has been replicated. The dashboard shows <paramref name="title"/>.</summary>
    public bool Save<T>(string name, string title, T value)
    {
        var request = new CreateScheduleRequest
        {
            Name = name,
            Replace = true,
            Cron = ScheduleSyntax.Never,
            Document = DocumentSyntax.TextOf(JobRequests.DocumentOf(title, JobRequests.TaskOf(Tool, attempts: 1))),
            Format = "json",
            InputJson = Encoding.UTF8.GetString(StoredJson.InputOf(value, "")),
        };
        return cluster.Client.CreateScheduleAsync(request).Block().Replicated;
    }

    public void Remove(string name) => Reachable.Find(() => cluster.Client.DeleteScheduleAsync(new() { Name = name }).BlockOrNull());

    private T? Get<T>(string name)
        where T : class => ScheduleStore.Get(cluster, name, Tool) is { } schedule ? StoredJson.ReadInput<T>(schedule.InputJson) : null;
}
