using System.Globalization;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Swim.Analyzers.Tests;

public sealed class RuleTests
{
    [Theory]
    [InlineData("SWIM001", "_ = ([|DateTime.Now|], [|DateTime.UtcNow|].Year, [|DateTime.Today|], [|System.DateTimeOffset.UtcNow|]);")]
    [InlineData("SWIM001", "_ = ([|TimeProvider.System.GetUtcNow()|], [|Stopwatch.StartNew()|], [|Environment.TickCount64|]);")]
    [InlineData("SWIM002", "_ = ([|Guid.NewGuid()|], [|Guid.CreateVersion7(wf.Now)|], new Lazy<Guid>([|Guid.NewGuid|]));")]
    [InlineData("SWIM003", "Random own = [|new()|]; [|Random.Shared|].Next(); [|Dice.Next()|]; [|\"ab\".Shuffle()|];")]
    [InlineData("SWIM003", "[|System.Security.Cryptography.RandomNumberGenerator.GetInt32(6)|];")]
    [InlineData("SWIM004", "await Task.WhenAny(task, [|Task.Delay(day)|]); [|Thread.Sleep(1)|]; await [|task.WaitAsync(day)|];")]
    [InlineData("SWIM004", "[|source.CancelAfter(day)|]; [|new CancellationTokenSource(5)|]; source?[|.CancelAfter(1)|];")]
    [InlineData("SWIM004", "[|new PeriodicTimer(day)|]; [|new Timer(_ => { })|]; [|new System.Timers.Timer()|];")]
    [InlineData(
        "SWIM005",
        "await [|Task.Run(() => 1)|]; [|Task.WhenEach(task)|]; [|Parallel.For(0, 1, _ => { })|]; [|\"ab\".AsParallel()|];")]
    [InlineData("SWIM005", "[|new Thread(() => { }).Start()|]; [|ThreadPool.QueueUserWorkItem(_ => { })|];")]
    [InlineData("SWIM005", "await task.ContinueWith(_ => 1, [|TaskScheduler.Default|]); await [|source.CancelAsync()|];")]
    [InlineData("SWIM005", "await [|gate.WaitAsync(token)|]; await [|gate.WaitAsync(day)|]; await [|gate.WaitAsync(-1, token)|];")]
    [InlineData("SWIM006", "await [|task.ConfigureAwait(false)|]; await [|Any<ValueTask<int>>().ConfigureAwait(false)|];")]
    [InlineData("SWIM006", "await [|Any<Task>().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing)|];")]
    [InlineData("SWIM006", "[|Any<IAsyncEnumerable<int>>().WithCancellation(token).ConfigureAwait(false)|];")]
    [InlineData("SWIM007", "[|task.Wait()|]; [|Task.WaitAll(task)|]; [|gate.Wait(day)|];")]
    [InlineData("SWIM007", "_ = [|wf.WaitForAsync(Added).Result|]; [|wf.DelayAsync(day).GetAwaiter().GetResult()|];")]
    [InlineData("SWIM008", "new List<int>().ForEach([|async|] _ => await task); async void [|Forget|]() => await task;")]
    [InlineData(
        "SWIM009",
        "[|File.ReadAllText(\"a\")|]; [|Directory.GetFiles(\"a\")|]; [|new StreamReader(\"a\")|]; _ = [|Any<FileInfo>().Length|];")]
    [InlineData("SWIM009", "await [|Any<HttpClient>().GetAsync(\"a\")|]; await [|Any<HttpClient>().GetFromJsonAsync<int>(\"a\")|];")]
    [InlineData("SWIM009", "[|Console.ReadLine()|]; [|Environment.GetEnvironmentVariable(\"a\")|]; [|Process.Start(\"a\")|];")]
    [InlineData("SWIM009", "[|Any<DbContext>().SaveChanges()|]; await [|Any<IQueryable<int>>().ToListAsync()|];")]
    [InlineData("SWIM009", "[|Any<System.Data.Common.DbCommand>().ExecuteScalar()|]; [|new System.Net.Sockets.TcpClient()|];")]
    [InlineData("SWIM009", "await [|Any<SwimClient>().EnqueueAsync((Bank b) => b.PayAsync(1))|];")]
    public async Task A_mistake_is_reported_only_with_a_context(string rule, string statements)
    {
        var code = Sample.InWorkflow(statements);
        var withoutContext = code.Replace("(WorkflowContext wf)", "").Replace("wf.", "Any<WorkflowContext>().");

        await Sample.AssertFindsAsync(rule, code);
        Assert.Empty(await Sample.AnalyzeAsync(Sample.Open(withoutContext)));
    }

    [Theory]
    [InlineData("new Random(wf.NewGuid().GetHashCode()).Next(); _ = (new Guid(), DateTime.UnixEpoch, nameof(DateTime.Now));")]
    [InlineData("var step = wf.WaitForAsync(Added); await Task.WhenAll(step, task); _ = step.Result + task.GetAwaiter().GetResult();")]
    [InlineData("_ = (await Task.WhenAny(wf.WaitForAsync(Added), task)).Result; await task.ContinueWith(ended => ended.Result);")]
    [InlineData("await gate.WaitAsync(); await gate.WaitAsync(CancellationToken.None); await gate.WaitAsync(cancellationToken: default);")]
    [InlineData("await gate.WaitAsync(0, token); gate.Wait(TimeSpan.Zero); task.Wait(0);")]
    [InlineData("await task.ConfigureAwait(true); await task.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext);")]
    [InlineData("new CancellationTokenSource().Cancel(); await task.WaitAsync(token); await Task.Yield(); await Task.Factory.StartNew(() => 1);")]
    [InlineData("new StreamReader(new MemoryStream()).ReadToEnd(); Path.Combine(\"a\", new FileInfo(\"b\").Name); Console.WriteLine();")]
    [InlineData("wf.Logger.LogInformation(\"{Lag} on {Host}\", DateTimeOffset.UtcNow - wf.Now, Environment.MachineName);")]
    [InlineData("Func<Task> later = async () => await task; Any<TimeProvider>().GetUtcNow(); _ = TaskScheduler.Current == TaskScheduler.Default;")]
    public async Task Code_that_replays_is_accepted(string statements) =>
        Assert.Empty(await Sample.AnalyzeAsync(Sample.Open(Sample.InWorkflow(statements))));

    [Fact]
    public async Task A_message_names_the_remedy_with_the_context_of_that_code()
    {
        var found = await Sample.AnalyzeAsync(Sample.Open("class A(WorkflowContext run) { Guid Id() => Guid.NewGuid(); }"));

        Assert.Equal(
            "'Guid.NewGuid' gives another ID when the workflow is replayed. Use run.NewGuid().",
            Assert.Single(found).GetMessage(CultureInfo.InvariantCulture));
    }

    [Fact, Trait("Speed", "Long")]
    public async Task Code_that_is_being_typed_does_not_crash_the_analyzer()
    {
        const string statements = "while (day > default) { var w = wf.WaitForAsync(Added); if (await Task.WhenAny(w, Task.Delay(1)) == w) break; }";
        for (var length = 0; length < statements.Length; length += 3)
        {
            var compilation = await Sample.Open(Sample.InWorkflow(statements[..length])).Project.GetCompilationAsync();
            var found = await compilation!.WithAnalyzers([new WorkflowAnalyzer()]).GetAnalyzerDiagnosticsAsync();
            Assert.All(found, static one => Assert.StartsWith("SWIM", one.Id));
        }
    }

    [Fact]
    public void The_manual_lists_every_rule_and_suppression()
    {
        using var reader = new StreamReader(typeof(RuleTests).Assembly.GetManifestResourceStream("analyzer.md")!);
        var page = reader.ReadToEnd();

        Assert.All(new WorkflowAnalyzer().SupportedDiagnostics, rule => Assert.Contains($"| {rule.Id} |", page));
        Assert.All(new WorkflowSuppressor().SupportedSuppressions, one => Assert.Contains($"| {one.SuppressedDiagnosticId} |", page));
    }
}
