using System.Text;
using Swim.Client.Workflows.Journals;

namespace Swim.Application.Tests.Workflows.Versions;

public sealed class JournalFileTests : IDisposable
{
    // Users keep such files, so these texts of format 1 must stay readable.
    private const string Head = """{"swim_journal":1,"run":{"namespace":"default","workflow_id":"7","tool":"workflows:parcel"}""";
    private const string Cancelled = """{"id":"9","commands":[{"kind":"KIND_CANCELLED"}]}""";
    private const string Begun = """
        {"id":"1","time_unix_ms":"5","version":1,"inputs":[{"kind":"KIND_STARTED","json":"{}","seed":"3"}],
         "commands":[{"kind":"KIND_WAIT","step":1,"name":"number","source":"A.cs:1"}]}
        """;

    private readonly string _path = Path.GetTempFileName();
    private readonly SwimReplay _replay = new(static swim => swim.AddWorkflows<Scripted>().AddWorkflows<FirstParcel>());

    public void Dispose() => File.Delete(_path);

    [Fact]
    public async Task A_file_has_all_that_the_method_has_seen_in_any_encoding()
    {
        await using var cluster = MethodCluster.Start();
        var run = await cluster.RunAsync(
            wf => wf.CallAsync((Tools t) => t.Note($"{wf.Headers["who"]} {wf.Namespace} {wf.WorkflowId} {wf.NewGuid()} {wf.Now:O}")),
            new() { Headers = new Dictionary<string, string> { ["who"] = "Zoë 🙂" } });
        var journal = await JournalDownloader.ReadAsync(cluster.Client, "", run.Id, default);

        foreach (var encoding in (Encoding[])[Encoding.ASCII, Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode, Encoding.UTF32])
        {
            await File.WriteAllTextAsync(_path, JournalText.Write(journal, isIndented: true).ReplaceLineEndings("\r\n"), encoding);
            Assert.Empty(await _replay.CheckFileAsync(_path));
        }

        journal.Run.Headers["who"] = "Ada";
        Assert.Equal("REPLAY_MISMATCH", Assert.Single(await CheckAsync(JournalText.Write(journal, isIndented: false))).Code);
    }

    [Fact]
    public async Task A_run_that_was_cancelled_by_force_replays()
    {
        await using var cluster = MethodCluster.Start();
        var run = await cluster.RunAsync(wf => wf.WaitForAsync(Scripted.Number));
        await run.ForceCancelAsync();
        await cluster.SettleAsync();
        var journal = await JournalDownloader.ReadAsync(cluster.Client, "", run.Id, default);

        Assert.Empty(journal.Decisions[1].Inputs);
        Assert.Empty(await CheckAsync(JournalText.Write(journal, isIndented: false)));
    }

    [Theory, InlineData(Begun, ""), InlineData(Cancelled, ""), InlineData($"{Begun},{Cancelled}", ""), InlineData("", "NOT_CHECKED")]
    public async Task A_run_may_end_without_its_code_but_a_file_needs_a_decision(string decisions, string code)
    {
        var problems = await CheckAsync($$"""{{Head}},"decisions":[{{decisions}}]}""");

        Assert.Equal(code, string.Concat(problems.Select(static one => one.Code)));
    }

    [Theory]
    [InlineData("\n", "is empty")]
    [InlineData(Head, "is cut off")]
    [InlineData("[]", "is not a journal")]
    [InlineData("""{"swim_journal":6,"later":1}""", "has the format 6")]
    [InlineData("""{"swim_journal":1}""", "lacks the namespace")]
    [InlineData(Head + ""","Decisions":[]}""", "is damaged (Unknown field: Decisions)")]
    [InlineData(Head + ""","decisions":[{}]}""", "lacks the first decision")]
    public async Task Any_other_file_is_refused_with_the_cause(string text, string cause) =>
        Assert.StartsWith($"{_path} {cause}", (await Assert.ThrowsAsync<InvalidDataException>(() => CheckAsync(text))).Message);

    private async Task<IReadOnlyList<ReplayProblem>> CheckAsync(string text)
    {
        await File.WriteAllTextAsync(_path, text);
        return await _replay.CheckFileAsync(_path);
    }
}
