namespace Swim.Analyzers.Tests;

public sealed class AbandonedWaitTests
{
    [Theory]
    [InlineData("_ = [|WAIT|]; [|WAIT|]; _ = [|wf.TryWaitForAsync(Added, day)|];")]
    [InlineData("while (true) { await Task.WhenAny([|WAIT|], task); }")]
    [InlineData("while (true) { var w = [|WAIT|]; if (await Task.WhenAny(w, task) == w) return; wf.SetStatus(1); }")]
    [InlineData("for (var i = 0; i < 3; i++) { if (await Task.WhenAny([|WAIT|], task) != task) break; wf.SetStatus(i); }")]
    [InlineData("foreach (var c in \"ab\") { var w = [|WAIT|]; await Task.WhenAny(w, task); if (!w.IsCompleted) continue; await w; }")]
    [InlineData("var done = false; while (!done) { var w = [|WAIT|]; var first = await Task.WhenAny(w, task); if (first == w) done = true; }")]
    [InlineData("while (true) { var w = WAIT; var end = [|wf.WaitForAsync(Closed)|]; if (await Task.WhenAny(w, end) == end) break; await w; }")]
    [InlineData("var w = [|WAIT|]; if (await Task.WhenAny(w, task) != w) await WAIT;")]
    public Task A_wait_that_is_dropped_or_repeated_is_reported(string statements) => CheckAsync(statements);

    [Theory]
    [InlineData("await Task.WhenAny(WAIT, task); await wf.WaitForAsync(Closed);")]
    [InlineData("while (true) { await Task.WhenAll(WAIT, task); }")]
    [InlineData("var w = WAIT; while (await Task.WhenAny(w, wf.DelayAsync(day)) != w) wf.SetStatus(1); await WAIT;")]
    [InlineData("var w = WAIT; while (true) { if (await Task.WhenAny(w, task) == w) w = WAIT; }")]
    [InlineData("var w = WAIT; if (await Task.WhenAny(w, task) == w) await WAIT;")]
    [InlineData("while (true) { var w = WAIT; if (await Task.WhenAny(w, task) != w) break; }")]
    [InlineData("while (true) { var w = WAIT; if (await Task.WhenAny(w, task) != w) wf.SetStatus(1); await w; }")]
    [InlineData("var late = false; while (!late) { late = await Task.WhenAny(WAIT, task) == task; }")]
    [InlineData("Task first = null; while (first != task) { if ((first = await Task.WhenAny(WAIT, task)) != task) wf.SetStatus(1); }")]
    [InlineData("while (!task.IsCompleted) { await Task.WhenAny(WAIT, task); }")]
    [InlineData("while (true) { await Task.WhenAny(wf.WaitForAsync(Added, cancel: token), task); }")]
    [InlineData("foreach (var c in \"ab\") { await Task.WhenAny(wf.WaitForAsync(Added.For($\"{c}\")), task); }")]
    public Task A_wait_that_is_kept_cancelled_or_the_last_is_accepted(string statements) => CheckAsync(statements);

    private static Task CheckAsync(string statements) =>
        Sample.AssertFindsAsync("SWIM010", Sample.InWorkflow(statements.Replace("WAIT", "wf.WaitForAsync(Added)")));
}
