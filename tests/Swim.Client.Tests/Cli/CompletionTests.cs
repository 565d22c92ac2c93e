using System.Diagnostics;
using Xunit;

namespace Swim.Client.Tests.Cli;

public sealed class CompletionTests
{
    [Theory]
    [InlineData("swim s", "schedule schema signal status submit")]
    [InlineData("swim context ", "add current list remove use")]
    [InlineData("swim context re", "remove")]
    [InlineData("swim -o json --plain --timeout 3s canc", "cancel")]
    [InlineData("swim get --na", "--namespace")]
    [InlineData("swim get x --wa", "--wait")]
    [InlineData("swim get ", "@latest")]
    [InlineData("swim get @latest ", "")]
    [InlineData("swim run ", "")]
    [InlineData("swim run --form", "--format")]
    [InlineData("swim run --format ", "json yaml")]
    [InlineData("swim run --format=y", "--format=yaml")]
    [InlineData("swim submit - --ack ", "all hinted k local")]
    [InlineData("swim list --wait --state RU", "RUNNING")]
    [InlineData("swim list --state ru", "RUNNING")]
    [InlineData("swim list --state running --state ru", "RUNNING")]
    [InlineData("swim list --state running --names", "--namespace")]
    [InlineData("swim list --state=running -o ", "json text")]
    [InlineData("swim get --wait ", "@latest")]
    [InlineData("swim run --format=", "--format=json --format=yaml")]
    [InlineData("swim run --no-such=", "")]
    [InlineData("swim run --format 'y", "yaml")]
    [InlineData("swim run --input '{\"a\": \"b c\"}' --format j", "json")]
    [InlineData("swim get --namespace \"it's a\" ", "@latest")]
    [InlineData("swim get --namespace a\\ b ", "@latest")]
    [InlineData("swim -s ", "")]
    [InlineData("swim get -- --na", "")]
    [InlineData("swim completion ", "bash fish zsh")]
    [InlineData("swim comple", "completion")]
    [InlineData("swim no-such ", "")]
    [InlineData(
        "swim", "approve backup breaker bulk ca cancel cluster completion compose context dead-letters delete discard drain elect enqueue "
        + "erase explain get "
        + "graph health history journal keys leave level list log login logs mcp members merges monitor namespace new node pause plan "
        + "pool reach "
        + "remove reschedule restore resume retry ring rollback rtt run "
        + "schedule schema signal status submit token ui validate waive watch workers")]
    public async Task What_may_come_next_is_found(string line, string expected)
    {
        var run = await CliRun.OfAsync(["complete", line]);
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        var words = run.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(reply => reply.Split('\t')[0]);
        Assert.Equal(expected, string.Join(' ', words.Except(["dev"]).Order(StringComparer.Ordinal)));
    }

    [Fact]
    public async Task An_unknown_shell_is_bad_input()
    {
        var run = await CliRun.OfAsync(["completion", "bahs"]);
        Assert.Equal((2, ""), (run.ExitCode, run.Out));
        Assert.Contains("Did you mean 'bash'?", run.Error, StringComparison.Ordinal);
    }

    // The real command in a real bash, asked as readline asks.
    [Theory]
    [InlineData("swim canc", "cancel")]
    [InlineData("swim get @la", "latest")]
    [InlineData("swim run --format=y", "yaml")]
    [InlineData("swim context ", "add current list remove use")]
    [InlineData("swim run /dev/nul", "")]
    [Trait("Speed", "Long")]
    public async Task Bash_completes_with_the_script_it_loads(string line, string expected)
    {
        // COMP_WORDS as bash fills them: it breaks words at the characters of COMP_WORDBREAKS too.
        const string Ask = """
            swim() { dotnet "$SWIM_DLL" "$@"; }
            source <(swim completion bash)
            complete -p swim >&2
            COMP_LINE="$1"; COMP_POINT=${#COMP_LINE}
            spaced="${COMP_LINE//@/ @ }"; spaced="${spaced//=/ = }"
            read -ra COMP_WORDS <<<"$spaced"
            if [[ $COMP_LINE == *' ' ]]; then COMP_WORDS+=(""); fi
            COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
            _swim_complete
            echo "${COMPREPLY[*]}"
            """;
        var start = new ProcessStartInfo("bash") { RedirectStandardOutput = true, RedirectStandardError = true, ArgumentList = { "--norc", "-c", Ask, "bash", line } };
        start.Environment["SWIM_DLL"] = Path.Combine(AppContext.BaseDirectory, "swim.dll");
        using var bash = Process.Start(start)!;
        var (said, faults) = (bash.StandardOutput.ReadToEndAsync(), bash.StandardError.ReadToEndAsync());
        await bash.WaitForExitAsync().WaitAsync(TimeSpan.FromSeconds(60));
        Assert.Equal("complete -o bashdefault -o default -F _swim_complete swim", (await faults).TrimEnd());
        Assert.Equal(expected, (await said).TrimEnd());
    }
}
