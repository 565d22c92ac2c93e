using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Workflows;

/// <summary>
/// Compensation, retry policies, breakers and adaptive limits as people write them. Documents are JSON with single quotes.
/// </summary>
public sealed class FailureReaderTests
{
    private const string Echo = "'tool':'builtin:echo','arguments':{'value':1}", Undo = $"'compensate':{{{Echo}}}";

    [Theory]
    [InlineData(Undo), InlineData($"{Undo},'foreach':[1],'rollback':'each'"), InlineData($"{Undo},'foreach':[1],'rollback':'together'")]
    [InlineData("'compensate':{'tool':'a:b','if_unknown':'run','arguments':{'k':'$UNDO.key','own':'$OUTPUT[b]','other':'$OUTPUT[a]'}}")]
    [InlineData("'retry':{'max_attempts':3,'policy':'linear','jitter':true,'non_retryable':['b','a']}")]
    [InlineData("'circuit_breaker':true"), InlineData("'circuit_breaker':{'category':'$INPUT.x','failures':2,'successes':1,'reset':'5s'}")]
    [InlineData("'concurrency':{'key':'k','max':9,'adaptive':true}"), InlineData("'placement':{'strategy':'learned'}")]
    public void Each_needs_the_third_level_and_is_stored_canonically(string fields)
    {
        var bytes = Bytes(fields);
        var stored = WorkflowReader.FromCanonical(bytes).Definition!;

        Assert.Equal(3, stored.Level);
        Assert.Equal(bytes, CanonicalWorkflow.Write(stored));
        Assert.Equal(bytes, CanonicalJson.Write(JsonDocumentReader.Read(bytes).Root!.ToJsonNode()));
    }

    [Theory]
    [InlineData("'circuit_breaker':false,'retry':{'max_attempts':2,'policy':'Exponential','jitter':0}", "'retry':{'max_attempts':2}")]
    [InlineData("'concurrency':{'key':'k','adaptive':false}", "'concurrency':'k'")]
    [InlineData("'retry':{'maxAttempts':2,'jitter':'20 %'}", "'retry':{'max_attempts':2,'jitter':0.2}")]
    [InlineData("'retry':{'max_attempts':2,'jitter':'0,5'}", "'retry':{'max_attempts':2,'jitter':true}")]
    [InlineData("'retry':{'max_attempts':2,'nonRetryable':'timeout'}", "'retry':{'max_attempts':2,'non_retryable':['TIMEOUT','Timeout']}")]
    [InlineData("'circuitBreaker':{'reset':'30s','failures':5}", "'circuit_breaker':true")]
    [InlineData($"'compensate':{{{Echo},'ifUnknown':'SKIP'}}", Undo)]
    public void Spellings_of_the_same_have_the_same_bytes(string one, string other) => Assert.Equal(Bytes(one), Bytes(other));

    [Theory]
    [InlineData("'compensat':{}", "compensat", "'compensate'")]
    [InlineData("'undo':{}", "undo", "'compensate'"), InlineData("'if_unknown':'run'", "if_unknown", "into 'compensate'")]
    [InlineData("'compensate':'a:b'", "compensate", "write { tool:")]
    [InlineData("'compensate':{'tool':'a:b','if_unkown':'run'}", "if_unkown", "'if_unknown'")]
    [InlineData("'compensate':{'tool':'a:b','if_unknown':'rum'}", "if_unknown", "run")]
    [InlineData("'compensate':{'tool':'a:b','circuit_breaker':true}", "circuit_breaker", "An undo ignores breakers")]
    [InlineData("'compensate':{'tool':'a:b','arguments':{'x':'$OUTPUT[c]'}}", "x", "'c'")]
    [InlineData("'compensate':{'tool':'a:b','arguments':{'x':'$UNDO.kye'}}", "x", "mean 'key'")]
    [InlineData("'compensate':{'tool':'a:b','arguments':{'x':'${{ !$UNDO.succeded }}'}}", "x", "mean 'succeeded'")]
    [InlineData("'when':'$UNDO.succeeded'", "when", "only in 'compensate'")]
    [InlineData($"{Undo},'foreach':[1]", "foreach", "'rollback: each'")]
    [InlineData($"{Undo},'foreach':[1],'rollback':'eahc'", "rollback", "each")]
    [InlineData($"{Undo},'rollback':'each'", "rollback", "goes with a loop")]
    [InlineData("'retry':{'max_attempts':2,'policy':'liner'}", "policy", "linear")]
    [InlineData("'retry':{'max_attempts':2,'jitter':'5s'}", "jitter", "0% to 100%")]
    [InlineData("'retry':{'max_attempts':2,'jitter':20}", "jitter", "0% to 100%")]
    [InlineData("'retry':{'max_attempts':2,'non_retryable':'A,B'}", "non_retryable", "a list")]
    [InlineData("'circuit_breaker':{'failurs':2}", "failurs", "'failures'")]
    [InlineData("'circuit_breaker':{'failures':0}", "failures", "1 to")]
    [InlineData("'circuit_breaker':{'reset':'2d'}", "reset", "1ms to 1d")]
    [InlineData("'concurrency':{'key':'k','adaptive':true}", "concurrency", "up to 'max'")]
    [InlineData("'concurrency':{'key':'k','max':2,'adaptive':true,'on_limit':'cancel_running'}", "on_limit", "'on_limit: queue'")]
    [InlineData("'placement':{'strategy':'learnt'}", "strategy", "learned")]
    public void A_fault_has_its_place_and_what_to_write(string fields, string place, string says)
    {
        var error = ReadingSupport.OnlyError(Document(fields));

        Assert.Contains($".{place})", error.ToString());
        Assert.Contains(says, error.Message);
    }

    [Fact]
    public void A_failure_handler_that_the_rollback_would_stop_is_a_mistake()
    {
        const string Handler = "'depends_on':['a'],'run_if':'any_failed'";

        var mistake = Assert.Single(WorkflowMistakes.Of(ReadingSupport.ReadWell(Document($"{Undo},{Handler}"))));

        Assert.Contains("Move it to 'on_failure'", mistake.Message);
        Assert.Empty(WorkflowMistakes.Of(ReadingSupport.ReadWell(Document(Handler))));
    }

    [Theory]
    [InlineData("'compensate':{'tool':'a:b','if_unknown':'run','arguments':{'x':'$OUTPUT[b]'}}", "Pass $UNDO.key")]
    [InlineData("'compensate':{'tool':'a:b','if_unknown':'run','arguments':{'x':'$OUTPUT[b]','k':'$UNDO.key'}}", null)]
    public void What_probably_goes_wrong_is_warned_of(string fields, string? says)
    {
        var warnings = WorkflowWarnings.Of(ReadingSupport.ReadWell(Document(fields)));

        if (says is null) Assert.Empty(warnings);
        else Assert.Contains(says, Assert.Single(warnings));
    }

    [Theory, InlineData("on_failure"), InlineData("finally")]
    public void Nothing_undoes_what_runs_after_the_rollback(string list) => Assert.Contains(
        "remove 'compensate'", ReadingSupport.OnlyError(Document(Undo, $"'{list}':[{{'id':'c',{Echo},{Undo}}}],")).Message);

    [Fact]
    public void The_breaker_of_a_workflow_holds_for_its_tasks_but_not_for_their_undos()
    {
        var read = ReadingSupport.ReadWell(Document(Undo, "'error_handling':{'circuit_breaker':true},"));

        Assert.All(read.Tasks, static task => Assert.Equal(BreakerRule.Default, task.Scheduling.Breaker));
        Assert.Null(read.Tasks[1].Compensation!.Tasks[0].Scheduling.Breaker);
    }

    private static byte[] Bytes(string fields) => CanonicalWorkflow.Write(ReadingSupport.ReadWell(Document(fields)));

    private static string Document(string each, string whole = "") =>
        $"{{{whole}'tasks':[{{'id':'a',{Echo}}},{{'id':'b',{Echo},{each}}}]}}".Replace('\'', '"');
}
