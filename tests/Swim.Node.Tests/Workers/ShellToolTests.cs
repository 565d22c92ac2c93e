using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Workflows;
using Swim.Node.Secrets;
using Swim.Node.Tests.Disk;
using Swim.Node.Workers;
using Xunit;

namespace Swim.Node.Tests.Workers;

[Trait("Needs", "Linux")]
public sealed class ShellToolTests
{
    [Fact]
    public async Task A_program_answers_exit_code_stdout_and_stderr() =>
        Assert.Equal(
            """{"exit_code":0,"stderr":"err","stdout":"out é"}""",
            Json(await RunAsync("sh", "-c", "printf 'out é'; printf err >&2")));

    [Fact]
    public async Task Arguments_reach_the_program_as_they_are_without_a_shell() =>
        Assert.Equal("""{"exit_code":0,"stderr":"","stdout":"$HOME * \"x\" ; 'y'"}""", Json(await RunAsync("printf", "%s", "$HOME * \"x\" ; 'y'")));

    [Fact]
    public async Task Input_reaches_the_program()
    {
        var outcome = await RunAsync(new JsonObject { ["argv"] = new JsonArray("wc", "-c"), ["stdin"] = new string('x', 300_000) });
        Assert.Equal("300000", outcome.Output!["stdout"]!.GetValue<string>().Trim());
    }

    [Fact]
    public async Task A_program_need_not_read_its_input()
    {
        var outcome = await RunAsync(new JsonObject { ["argv"] = new JsonArray("true"), ["stdin"] = new string('x', 300_000) });
        Assert.True(outcome.IsSuccess, outcome.Failure?.Message);
    }

    [Fact]
    public async Task The_environment_is_what_is_given_and_PATH_and_the_guard()
    {
        var outcome = await RunAsync(new JsonObject { ["argv"] = new JsonArray("env"), ["env"] = new JsonObject { ["A"] = "1 2", ["B"] = "" } });
        var lines = outcome.Output!["stdout"]!.GetValue<string>().Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal);
        Assert.Equal(["A=1 2", "B=", "PATH=" + Environment.GetEnvironmentVariable("PATH")], lines.Where(static line => !line.StartsWith("SWIM_GUARD=", StringComparison.Ordinal)));
        Assert.Single(lines, static line => line.StartsWith("SWIM_GUARD=", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_directory_is_what_is_given_and_programs_are_found_from_there()
    {
        using var directory = new TemporaryDirectory();
        var program = Path.Combine(directory.Path, "here");
        File.CreateSymbolicLink(program, "/bin/sh");
        var outcome = await RunAsync(new JsonObject { ["argv"] = new JsonArray("./here", "-c", "pwd"), ["cwd"] = directory.Path });
        Assert.EndsWith(Path.GetFileName(directory.Path) + "\n", outcome.Output?["stdout"]?.GetValue<string>(), StringComparison.Ordinal);
        // Not by the bare name: the directory is not in PATH.
        var bare = await RunAsync(new JsonObject { ["argv"] = new JsonArray("here"), ["cwd"] = directory.Path });
        Assert.Equal(ShellTool.NotFound, bare.Failure?.Code);
    }

    [Fact]
    public async Task Another_exit_code_is_a_failure_with_the_end_of_stderr()
    {
        var failure = (await RunAsync("sh", "-c", "echo first >&2; echo broken >&2; exit 3")).Failure!;
        Assert.Equal((ShellTool.Exit, true), (failure.Code, failure.Retryable));
        Assert.Equal("The program ended with exit code 3: first\nbroken", failure.Message);
    }

    [Theory]
    [InlineData("""{"argv":["no-such-program-here"]}""", ShellTool.NotFound)]
    [InlineData("""{"argv":["/proc/version"]}""", ShellTool.NotFound)]
    [InlineData("""{"argv":[""]}""", ShellTool.NotFound)]
    [InlineData("""{"argv":[]}""", ToolFailureCode.InvalidArgument)]
    [InlineData("""{"argv":"ls"}""", ToolFailureCode.InvalidArgument)]
    [InlineData("""{"argv":["ls","a\u0000b"]}""", ToolFailureCode.InvalidArgument)]
    [InlineData("""{"argv":["ls"],"env":{"A=B":"1"}}""", ToolFailureCode.InvalidArgument)]
    [InlineData("""{"argv":["ls"],"cwd":"/no/such/directory"}""", ToolFailureCode.InvalidArgument)]
    [InlineData("""{"argv":["ls"],"shell":true}""", ToolFailureCode.InvalidArgument)]
    public async Task What_cannot_start_fails_for_good(string arguments, string code)
    {
        var failure = (await RunAsync(JsonNode.Parse(arguments)!.AsObject())).Failure!;
        Assert.Equal((code, false), (failure.Code, failure.Retryable));
    }

    [Theory]
    [InlineData("yes")]
    [InlineData("yes >&2")]
    public async Task Endless_output_is_cut_off_and_the_program_killed(string script) =>
        Assert.Equal(ShellTool.OutputTooLarge, (await RunAsync("sh", "-c", script)).Failure?.Code);

    [Fact]
    public async Task The_largest_output_is_a_result() =>
        Assert.True((await RunAsync("sh", "-c", $"head -c {ShellTool.OutputBytesMax} /dev/zero | tr '\\0' x")).IsSuccess);

    [Fact]
    public async Task Bytes_that_are_not_UTF8_stand_in_base64_under_a_name_of_their_own() =>
        Assert.Equal("""{"exit_code":0,"stderr":"","stdout_base64":"Yf9i"}""", Json(await RunAsync("printf", "a\\377b")));

    [Fact]
    public async Task Cancelling_kills_the_program_and_its_children()
    {
        using var directory = new TemporaryDirectory();
        using var cancel = new CancellationTokenSource();
        var pids = Path.Combine(directory.Path, "pids");
        var running = ShellTool.RunAsync(
            Arguments("sh", "-c", $"sleep 300 & echo $! > {pids}.new; echo $$ >> {pids}.new; mv {pids}.new {pids}; wait"),
            SecretMask.None, static _ => { }, null, cancel.Token);
        await UntilAsync(() => File.Exists(pids));
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        foreach (var pid in await File.ReadAllLinesAsync(pids)) await UntilAsync(() => !IsRunning(pid));
    }

    [Theory]
    [InlineData("setsid -f env -i sh -c 'echo $$ > PIDS; exec sleep 300'; sleep 300")]
    [InlineData("(sh -c 'echo $$ > PIDS; exec sleep 300' &) ; sleep 300")]
    [InlineData("env -i setsid -f setsid -f sh -c 'echo $$ > PIDS; exec sleep 300 <&- >&- 2>&-'; sleep 300")]
    public async Task Cancelling_kills_daemons_that_left_their_parent_session_and_environment(string script)
    {
        using var directory = new TemporaryDirectory();
        using var cancel = new CancellationTokenSource();
        var pids = Path.Combine(directory.Path, "pids");
        var tail = OutputTail.Empty;
        var outputRead = new TaskCompletionSource();
        var running = ShellTool.RunAsync(Arguments("sh", "-c", "echo begun; " + script.Replace("PIDS", pids, StringComparison.Ordinal)),
            SecretMask.None, written => tail = written, (_, _) => outputRead.TrySetResult(), cancel.Token);
        await UntilAsync(() => outputRead.Task.IsCompleted && File.Exists(pids) && File.ReadAllText(pids).EndsWith('\n'));
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        var pid = (await File.ReadAllTextAsync(pids)).Trim();
        await UntilAsync(() => !IsRunning(pid));
        Assert.Equal("begun\n", Encoding.UTF8.GetString(tail.StandardOutput.Span));
    }

    [Fact]
    public async Task A_program_starts_with_default_signals_and_nothing_open()
    {
        var outcome = await RunAsync("sh", "-c", "grep SigBlk /proc/self/status; ls /proc/self/fd");
        // The last one is the directory that ls reads.
        Assert.Equal("SigBlk:\t0000000000000000\n0\n1\n2\n3\n", outcome.Output?["stdout"]?.GetValue<string>());
        // These tests may run under nohup, which ignores SIGHUP for all. .NET ignores SIGPIPE, the bit 1000.
        var ignored = (await RunAsync("grep", "SigIgn", "/proc/self/status")).Output?["stdout"]?.GetValue<string>();
        Assert.Equal(0, Convert.ToInt64(ignored!.Split('\t')[1].Trim(), 16) & 0x1000);
    }

    [Fact]
    public async Task A_producer_ends_with_its_reader() =>
        Assert.Equal("""{"exit_code":0,"stderr":"","stdout":"tick\n"}""", Json(await RunAsync("bash", "-c", "while :; do echo tick; done | head -n 1")));

    [Fact]
    public async Task Numbers_and_booleans_reach_the_program_as_their_text()
    {
        var arguments = JsonNode.Parse("""{"argv":["sh","-c","printf '%s ' \"$@\" \"$N\"; cat","sh",123456789012345678901,-0.5,true],"env":{"N":12.50},"stdin":7}""")!.AsObject();
        Assert.Equal("""{"exit_code":0,"stderr":"","stdout":"123456789012345678901 -0.5 true 12.5 7"}""", Json(await RunAsync(arguments)));
    }

    [Theory]
    [InlineData("#!/bin/sh\r\necho x\r\n", "has a Windows line ending")]
    [InlineData("#!/usr/bin/env sh\r\necho x\r\n", "has a Windows line ending")]
    [InlineData("#!/no/such/interpreter -x\necho x\n", "'/no/such/interpreter'")]
    [InlineData("\uFEFF#!/bin/sh\necho x\n", "byte order mark")]
    [InlineData("echo x\n", "#!/bin/sh")]
    public async Task A_script_that_cannot_start_says_why(string script, string cause)
    {
        using var directory = new TemporaryDirectory();
        var file = Path.Combine(directory.Path, "run.sh");
        await File.WriteAllTextAsync(file, script);
        Assert.Contains("no execute permission", (await RunAsync(file)).Failure!.Message, StringComparison.Ordinal);
        Assert.True((await RunAsync("chmod", "+x", file)).IsSuccess);
        Assert.Contains(cause, (await RunAsync(file)).Failure!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_script_with_the_line_ends_of_Windows_is_named_where_a_shell_was_to_run_it()
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(Path.Combine(directory.Path, "run.sh"), "#!/bin/sh\r\nset -e\r\nexit 3\r\n");
        var failure = (await RunAsync(new JsonObject { ["argv"] = new JsonArray("sh", "run.sh"), ["cwd"] = directory.Path })).Failure!;
        Assert.Contains("has a Windows line ending", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_the_system_does_not_take_as_an_argument_is_refused_with_a_way_out()
    {
        var tooLong = (await RunAsync("echo", new string('x', 200_000))).Failure!;
        Assert.Equal((ToolFailureCode.InvalidArgument, false), (tooLong.Code, tooLong.Retryable));
        Assert.Contains("'argv[1]' has 200000 bytes; the system allows 131071 per argument. Pass it in 'stdin'", tooLong.Message, StringComparison.Ordinal);
        Assert.True((await RunAsync("true", new string('x', ShellCommand.TextBytesMax))).IsSuccess);
        var many = (await RunAsync(["true", .. Enumerable.Repeat(new string('x', 100_000), 100)])).Failure!;
        Assert.Equal((ShellTool.NotStarted, false), (many.Code, many.Retryable));
        Assert.Contains("'stdin'", many.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_was_written_is_told_of_every_end()
    {
        var told = new List<OutputTail>();
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        var failure = (await ShellTool.RunAsync(Arguments("sh", "-c", "head -c 20000 /dev/zero | tr '\\0' x; printf 'expected 3'; exit 1"),
            SecretMask.None, told.Add, null, patience.Token)).Failure!;
        Assert.EndsWith("expected 3", failure.Message, StringComparison.Ordinal);
        var tail = Assert.Single(told);
        Assert.Equal((OutputTail.BytesMax, 0), (tail.StandardOutput.Length, tail.StandardError.Length));
        Assert.EndsWith("xexpected 3", Encoding.UTF8.GetString(tail.StandardOutput.Span), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_program_that_got_the_signal_of_its_node_is_stopped_and_has_not_failed()
    {
        // By SIGTERM: a shell starts what runs in the background with SIGINT ignored, these tests too. Where this machine stands still for longer than
        // the end of a program waits for a stop, a round shows nothing.
        for (var rounds = 1; !await IsStoppedAsync(); rounds++) Assert.InRange(rounds, 1, 10);
        Assert.Equal(ShellTool.Exit, (await RunAsync("sh", "-c", "kill -TERM $$")).Failure?.Code);
    }

    private static async Task<bool> IsStoppedAsync()
    {
        using var cancel = new CancellationTokenSource();
        var running = ShellTool.RunAsync(Arguments("sh", "-c", "kill -TERM $$"),
            SecretMask.None, static _ => { }, null, cancel.Token);
        cancel.CancelAfter(TimeSpan.FromMilliseconds(300));
        return await Record.ExceptionAsync(() => running) is OperationCanceledException;
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_child_left_in_the_background_does_not_hold_the_answer()
    {
        using var directory = new TemporaryDirectory();
        var pid = Path.Combine(directory.Path, "pid");
        try
        {
            Assert.Equal("""{"exit_code":0,"stderr":"","stdout":"done"}""", Json(await RunAsync("sh", "-c", $"sleep 300 & echo $! > {pid}; printf done")));
        }
        finally
        {
            using var child = Process.GetProcessById(int.Parse(await File.ReadAllTextAsync(pid), System.Globalization.CultureInfo.InvariantCulture));
            child.Kill();
        }
    }

    private static Task<ToolOutcome> RunAsync(params string[] argv) => RunAsync(Arguments(argv));

    private static async Task<ToolOutcome> RunAsync(JsonObject arguments)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        return await ShellTool.RunAsync(arguments,
            SecretMask.None, static _ => { }, null, patience.Token);
    }

    private static JsonObject Arguments(params string[] argv) => new() { ["argv"] = new JsonArray([.. argv.Select(text => JsonValue.Create(text))]) };

    private static string Json(ToolOutcome outcome) => outcome.Failure?.Message ?? Encoding.UTF8.GetString(outcome.OutputJson.Span);

    // A zombie that nobody has reaped yet does not run.
    private static bool IsRunning(string pid)
    {
        var stat = $"/proc/{pid}/stat";
        try
        {
            return File.Exists(stat) && !File.ReadAllText(stat).Contains(") Z ", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        for (var clock = Stopwatch.StartNew(); !condition(); await Task.Delay(10))
            Assert.True(clock.Elapsed < TimeSpan.FromSeconds(30), "the condition did not come true");
    }
}
