using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;
using Swim.Analyzers.CodeFixes;

namespace Swim.Analyzers.Tests;

public sealed class CodeFixTests
{
    [Theory]
    [InlineData("DateTime at = /* a */ DateTime.Now /* b */;", "DateTime at = /* a */ wf.Now.UtcDateTime /* b */;")]
    [InlineData("wf.SetStatus(DateTime.Today);", "wf.SetStatus(wf.Now.UtcDateTime.Date);")]
    [InlineData("_ = TimeProvider.System.GetUtcNow().Year;", "_ = wf.Now.Year;")]
    [InlineData("_ = new { DateTimeOffset.UtcNow }.UtcNow;", "_ = new { UtcNow = wf.Now }.UtcNow;")]
    [InlineData("_ = (1, DateTimeOffset.UtcNow).UtcNow;", "_ = (1, UtcNow: wf.Now).UtcNow;")]
    [InlineData("await wf.CallAsync((Bank b) => b.PayAsync(Guid.NewGuid()));", "await wf.CallAsync((Bank b) => b.PayAsync(wf.NewGuid()));")]
    [InlineData("Func<Guid> next = Guid.NewGuid;", "Func<Guid> next = wf.NewGuid;")]
    [InlineData("await Task.Delay(5 * 100);", "await wf.DelayAsync(TimeSpan.FromMilliseconds(5 * 100));")]
    [InlineData("await Task.Delay(cancellationToken: token, delay: day);", "await wf.DelayAsync(day, token);")]
    [InlineData("Thread.Sleep(day);", "await wf.DelayAsync(day);")]
    [InlineData("await task.ConfigureAwait(false);", "await task;")]
    [InlineData("await using (Any<Stream>().ConfigureAwait(false)) { }", "await using (Any<Stream>()) { }")]
    [InlineData("var later = task?.ConfigureAwait(false);", "var later = task?.ConfigureAwait(true);")]
    [InlineData(
        "await task.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);",
        "await task.ConfigureAwait(ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.ContinueOnCapturedContext);")]
    public Task A_fix_gives_code_that_compiles_and_is_accepted(string before, string after) =>
        AssertFixesAsync(Sample.InWorkflow(before), Sample.InWorkflow(after));

    [Theory]
    [InlineData("_run", "class A(WorkflowContext wf) { WorkflowContext _run = wf; object B() => Guid.NewGuid(); }")]
    [InlineData("wf", "class A(WorkflowContext wf) { WorkflowContext _run = wf; object _id = Guid.NewGuid(); }")]
    [InlineData("Run", "record A(WorkflowContext Run); record B(WorkflowContext Run) : A(Run) { object C => Guid.NewGuid(); }")]
    [InlineData("@this", "class A(WorkflowContext wf) { static object B(WorkflowContext @this) => () => Guid.NewGuid(); }")]
    [InlineData("own", "class A { WorkflowContext _run; class B(WorkflowContext own) { object C() => Guid.NewGuid(); } }")]
    [InlineData("wf", "static class A { extension(WorkflowContext wf) { object B() => Guid.NewGuid(); } }")]
    public Task A_fix_uses_the_context_within_reach(string name, string code) => AssertFixesAsync(code, code.Replace("Guid.", name + "."));

    [Theory]
    [InlineData("var next = static () => Guid.NewGuid();")]
    [InlineData("Guid Next(int wf) => Guid.NewGuid();")]
    [InlineData("Guid.CreateVersion7();")]
    [InlineData("void Pause() => Thread.Sleep(1);")]
    [InlineData("lock (gate) Thread.Sleep(1);")]
    [InlineData("await Task.Delay(day, TimeProvider.System);")]
    [InlineData("Func<TimeSpan, Task> pause = Task.Delay;")]
    public async Task No_fix_is_offered_that_would_break_the_code(string statements) =>
        Assert.Empty(await FixesOfAsync(Sample.Open(Sample.InWorkflow(statements))));

    private static async Task<List<CodeAction>> FixesOfAsync(Document document)
    {
        var found = Assert.Single(await Sample.AnalyzeAsync(document));
        var fixes = new List<CodeAction>();
        await new WorkflowCodeFixes().RegisterCodeFixesAsync(new CodeFixContext(document, found, (fix, _) => fixes.Add(fix), default));
        return fixes;
    }

    private static async Task AssertFixesAsync(string before, string after)
    {
        var document = Sample.Open(before);
        var changes = await Assert.Single(await FixesOfAsync(document)).GetOperationsAsync(default);
        var changed = changes.OfType<ApplyChangesOperation>().Single().ChangedSolution.GetDocument(document.Id)!;

        Assert.Equal(after, (await changed.GetTextAsync()).ToString());
        Assert.Empty(await Sample.AnalyzeAsync(changed));
    }
}
