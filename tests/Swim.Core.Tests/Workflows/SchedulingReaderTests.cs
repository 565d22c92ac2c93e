using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Workflows;

/// <summary>Priorities, limits and placement as people write them. Documents are JSON with single quotes.</summary>
public sealed class SchedulingReaderTests
{
    private const string Everything =
        "'priority':'low','preemptible':true,'fairness':{'key':'$INPUT.t','weight':2},'capabilities':['gpu'],"
        + "'concurrency':['db-$OUTPUT[a]',{'key':'x','max':3,'on_limit':'cancel_running'}],'rate':['5/90s',{'key':'y','max':'9/d'}],"
        + "'retry':{'max_attempts':2},"
        + "'placement':{'affinity':'k','locality':'zone','strategy':'least_busy','prefer':['ssd'],'fallback':'retry','wait_ms':'5s'}";

    [Fact]
    public void What_is_stored_is_canonical_and_means_the_same()
    {
        var read = ReadingSupport.ReadWell(Document(Everything, "'max_concurrency':3,'consistency':'majority','name':'n',"));
        var bytes = CanonicalWorkflow.Write(read);
        var stored = WorkflowReader.FromCanonical(bytes).Definition!;
        Assert.Equal(CanonicalJson.Write(JsonDocumentReader.Read(bytes).Root!.ToJsonNode()), bytes);
        Assert.Equal((1, 3, 0), (stored.Level, stored.MaxConcurrency, stored.Tasks[1].DependsOn.Single()));
        Assert.Equal(read.Tasks[1].Scheduling.Limits, stored.Tasks[1].Scheduling.Limits);
        Assert.Equal(read.Tasks[1].Scheduling with { Limits = [] }, stored.Tasks[1].Scheduling with { Limits = [] });
        Assert.Equal(new Limit("builtin:echo", 5, TimeSpan.FromSeconds(90), OnLimit.Queue), stored.Tasks[1].Scheduling.Limits[2]);
    }

    [Theory]
    [InlineData("'priority':'normal','preemptible':false,'placement':{},'rate':[],'capabilities':[]", "'at_most_once':false")]
    [InlineData("'priority':'HIGH'", "'priority':'high'")]
    [InlineData("'placement':{'strategy':'least-busy'}", "'placement':{'strategy':'LeastBusy'}")]
    [InlineData("'rate':'100 per minute'", "'rate':{'key':'builtin:echo','max':'100 / 60s','onLimit':'queue'}")]
    [InlineData("'fairness':7", "'fairness':{'key':'7','weight':1}")]
    public void Spellings_of_the_same_have_the_same_bytes(string one, string other) => Assert.Equal(
        CanonicalWorkflow.Write(ReadingSupport.ReadWell(Document(one))),
        CanonicalWorkflow.Write(ReadingSupport.ReadWell(Document(other))));

    [Fact]
    public void A_task_keeps_what_it_does_not_change_of_the_workflow()
    {
        var read = ReadingSupport.ReadWell(Document("'placement':{'locality':'zone'}", "'priority':'high','placement':{'affinity':'k'},"));
        var expected = new SchedulingSettings { Priority = Priority.High, Placement = new() { Affinity = "k", Locality = Locality.Zone } };
        Assert.Equal(expected, read.Tasks[1].Scheduling);
    }

    [Theory]
    [InlineData("'priority':1", "", "write one of critical, high, normal, low, background")]
    [InlineData("'priority':'high,low'", "", "cannot be 'high,low'")]
    [InlineData("'rate':100", "", "write 100/min")]
    [InlineData("'rate':'1,000/month'", "", "write 100/min")]
    [InlineData("'rate':{'max':'1/s','on_limit':'cancel_running'}", "", "would free nothing")]
    [InlineData("'concurrency':4", "", "{ key: database, max: 4 }")]
    [InlineData("'concurrency':{'key':'k','cancel-in-progress':true}", "", "on_limit: cancel_running")]
    [InlineData("'concurrency':{'key':[]}", "", "A key must be a text")]
    [InlineData("'concurrency':'$OUTPUT[b]'", "", "waits for itself")]
    [InlineData("'preemptible':true,'at_most_once':true", "", "'at_most_once' forbids")]
    [InlineData("'placement':{'fallback':'retry'}", "", "needs more than one attempt")]
    [InlineData("'placement':{'wait_ms':5}", "", "add 'fallback: reject'")]
    [InlineData("'affinityKey':'k'", "", "Write placement:")]
    [InlineData("'priority':'low'", "'fairness':'$OUTPUT[a]',", "only to $INPUT")]
    public void A_fault_is_named_with_what_to_write(string each, string whole, string says) =>
        Assert.Contains(says, ReadingSupport.OnlyError(Document(each, whole)).Message, StringComparison.Ordinal);

    private static string Document(string each, string whole = "")
    {
        const string Echo = "'tool':'builtin:echo','arguments':{'value':1}";
        return $"{{{whole}'tasks':[{{'id':'a',{Echo}}},{{'id':'b',{Echo},{each}}}]}}".Replace('\'', '"');
    }
}
