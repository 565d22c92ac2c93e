using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Control;

public sealed class FlowReadingTests
{
    [Theory]
    [InlineData("echo(1), when:`$OUTPUT[frist] > 1`", ".when", "Did you mean 'first'?")]
    [InlineData("echo(1), when:`$OUTPUT[t] > 1`", ".when", "waits for itself")]
    [InlineData("echo(1), when:`$ITEM > 1`", ".when", "only in the tasks of a 'foreach'")]
    [InlineData("echo(1), when:`$INPT.a`", ".when", "Did you mean '$INPUT'?")]
    [InlineData("echo(1), when:`sise($INPUT) > 1`", ".when", "size")]
    [InlineData("echo(1), when:[1]", ".when", "must be a string")]
    [InlineData("echo(1), if:true", ".if", "Did you mean 'when'?")]
    [InlineData("echo(1), depends_on:[first], run_if:all_don", ".run_if", "Did you mean 'all_done'?")]
    [InlineData("echo(1), depends_on:[first], run_if:{at_least:2}", "", "needs 2 or more dependencies")]
    [InlineData("echo(1), every:5s", ".every", "goes with 'until'")]
    [InlineData("echo(1), until:true, every:5", ".every", "such as 30s")]
    [InlineData("echo(1), until:true, max_rounds:0", ".max_rounds", "from 1 to 100000")]
    [InlineData("echo(1), foreach:$OUTPUT[first]", ".foreach", "this is a number")]
    [InlineData("echo(1), foreach:[1], replicas:2", ".replicas", "does not go with 'foreach'")]
    [InlineData("echo(1), replicas:101", ".replicas", "from 1 to 100")]
    [InlineData("echo(1), matrix:[1]", ".matrix", "named lists")]
    [InlineData("echo(1), matrix:{python:[3.10]}", ".matrix.python", "would become 3.1")]
    [InlineData("echo(1), matrix:{system:[a], exclude:[{sytem:a}]}", ".matrix.exclude.sytem", "Did you mean 'system'?")]
    [InlineData("echo(1), foreach:[1], complete:frist", ".complete", "Did you mean 'first'?")]
    [InlineData("echo(1), foreach:[1], complete:majority", ".complete", "outputs of 'replicas'")]
    [InlineData("echo(1), foreach:[1], complete:{tolerate:101%}", ".complete.tolerate", "0% to 100%")]
    [InlineData("echo(1), foreach:[1], aggregate:`${{ $ITEM }}`", ".aggregate", "only in the tasks")]
    [InlineData("echo(1), fallback:1", ".fallback", "goes with 'foreach'")]
    [InlineData("echo(1), timeout:5s", ".timeout", "Did you mean 'timeout_ms'?")]
    [InlineData("echo(1), compensate:{}", ".compensate", "has no 'tool'")]
    [InlineData("echo(`${{ $SECRET[a] }}`)", ".arguments.value", "cannot read a secret")]
    [InlineData("echo(`$SECRET[../a]`)", ".arguments.value", "$SECRET[name]")]
    [InlineData("echo(`$OUTPUT[!a]`)", ".arguments.value", "not a task id")]
    [InlineData("echo(1), foreach:[$SECRET[a]]", ".foreach[0]", "would be stored")]
    [InlineData("tool:`shell:exec`, arguments:{argv:[a]}, output:jsn", ".output", "Did you mean 'json'?")]
    [InlineData("wait_for:approval", ".wait_for", "{ event: approval }")]
    [InlineData("wait_for:{evnt:a, delay:1s}", ".wait_for.evnt", "Did you mean 'event'?")]
    [InlineData("wait_for:{time:`2027-01-01T08:00:00`}", ".wait_for.time", "offset")]
    [InlineData("wait_for:{delay:1s}, retry:{max_attempts:2}", ".retry", "tasks that run in a slot")]
    [InlineData("run:`make test`", ".run", "shell:exec")]
    [InlineData("run:{tasks:[{id:a, echo($OUTPUT[first])}]}", ".run.tasks[0].arguments.value", "not in the document")]
    [InlineData("run:{consistency:majority, tasks:[{id:a, echo(1)}]}", ".run", "outermost document")]
    [InlineData("tasks:[{id:inner, echo(1)}, {id:b, echo($OUTPUT[iner])}]", ".tasks[1].arguments.value", "Did you mean 'inner'?")]
    public void A_fault_in_a_task_has_its_place_and_cause(string fields, string path, string words) =>
        A_fault_in_a_workflow_has_its_place_and_cause($"tasks:[{{id:first, echo(1)}}, {{id:t, {fields}}}]", ".tasks[1]" + path, words);

    [Theory]
    [InlineData("tasks:[{id:a, echo(1)}], on_failure:rollback", ".on_failure", "give the tasks 'compensate'")]
    [InlineData("tasks:[{id:a, wait_for:{delay:1s}}], defaults:{retry:3}", ".defaults.retry", "must be an object")]
    [InlineData("tasks:[{id:a, echo(1)}], timeout:30", ".timeout", "such as 30s")]
    [InlineData("tasks:[{id:a, echo(1)}], defaults:{retyr:1}", ".defaults.retyr", "Did you mean 'retry'?")]
    [InlineData("tasks:[{id:a, echo(1)}, {id:b, echo(1)}], defaults:{priority:hihg}", ".defaults.priority", "Did you mean 'high'?")]
    [InlineData("tasks:[{id:a, echo($OUTPUT[f])}], finally:[{id:f, echo(1)}]", ".tasks[0]", "starts only after it")]
    [InlineData("tasks:[{id:a, echo(1)}], finally:[{id:f, wait_for:{event:e}}]", ".finally[0].wait_for", "'timeout'")]
    [InlineData("stages:[{id:s, parallelism:limted, tasks:[{id:a, echo(1)}]}]", ".stages[0].parallelism", "Did you mean 'limited'?")]
    [InlineData("stages:[{id:s, on_partial_failure:colect, tasks:[{id:a, echo(1)}]}]",
        ".stages[0].on_partial_failure", "Did you mean 'collect'?")]
    [InlineData("stages:[{id:s, tasks:[{id:a, echo(1)}]}, {id:z, tasks:[{id:a, echo(1)}]}]", ".stages[1].id", "rename one")]
    [InlineData("stages:[{id:s, depends_on:[z], tasks:[{id:a, echo(1)}]}, {id:z, tasks:[{id:b, echo($OUTPUT[a])}]}]",
        ".stages[0].depends_on[0]", "s -> z -> s")]
    public void A_fault_in_a_workflow_has_its_place_and_cause(string fields, string path, string words)
    {
        var error = Assert.Single(Loose.Read($"{{{fields}}}").Errors);
        Assert.Equal("$" + path, error.Path);
        Assert.Contains(words, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void What_was_text_at_lower_levels_stays_text_and_defaults_need_no_level()
    {
        const string Task = "id:a, echo(`$ITEM $$INDEX $ERROR $RUN ${{ github.sha }} $${{ 1 }}`)";
        Loose.Equal($"{{tasks:[{{{Task}, timeout_ms:5}}]}}", Loose.Canonical($"{{defaults:{{timeout_ms:5}}, tasks:[{{{Task}}}]}}"));
    }

    [Fact]
    public void The_stored_form_is_canonical_and_reads_back_as_itself()
    {
        var stored = Loose.Canonical("""
            {timeout:1h, defaults:{retry:{max_attempts:2}}, stages:[{id:s, parallelism:sequential, on_partial_failure:collect, tasks:[
              {id:a, matrix:{x:[1]}, complete:{tolerate:`2.5%`}, fallback:null, aggregate:$RESULTS, echo([$ITEM.x, $SECRET[s]])},
              {id:b, when:`$STATE[a] != ''`, wait_for:{event:e}, until:true, every:2s, max_rounds:4},
              {id:c, depends_on:[a,b], run_if:{at_least:2}, run:{tasks:[{id:a, echo(1)}]}}]}],
             on_failure:[{id:h, echo($ERROR)}], finally:[{id:f, echo($OUTPUT[c])}]}
            """);
        Assert.Equal(stored, CanonicalWorkflow.Write(WorkflowReader.FromCanonical(stored).Definition!));
        Assert.Equal(stored, CanonicalJson.Write(JsonDocumentReader.Read(stored).Root!));
    }

    [Fact]
    public void A_comma_after_the_whole_value_is_an_error_like_any_other() => Assert.NotNull(JsonDocumentReader.Read("1,"u8).Error);
}
