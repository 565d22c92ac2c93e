using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Workflows;
using Swim.Node.Platform;

namespace Swim.Node.Workers;

/// <summary>
/// The validated arguments of a <c>shell:exec</c> task: a program and its arguments, which are never interpreted by a shell. The program
/// gets only the environment variables from the task's arguments and <c>PATH</c>, plus <see cref="ProgramSearch.SystemVariables"/> on
/// Windows.
/// </summary>
internal sealed record ShellCommand(ProcessStartInfo Start, string Input)
{
    /// <summary>The maximum size of one argument or variable, from Linux's MAX_ARG_STRLEN.</summary>
    public const int TextBytesMax = (128 * 1024) - 1;

    /// <summary>
    /// An explanation if the script that runs, either directly or as the interpreter's first argument, has Windows line endings. Otherwise,
    /// it is null.
    /// </summary>
    public string? ScriptProblem => ProgramDiagnostics.FindLineEndingProblem(Start.FileName)
        ?? (Start.ArgumentList is [var script, ..] && !script.Contains('\0', StringComparison.Ordinal)
            ? ProgramDiagnostics.FindLineEndingProblem(Path.GetFullPath(script, Start.WorkingDirectory))
            : null);

    /// <summary>
    /// Validates a task's arguments. If they are invalid or the program doesn't exist, returns null and provides a failure that isn't
    /// retried.
    /// </summary>
    public static ShellCommand? Read(JsonObject arguments, out ToolOutcome failure)
    {
        failure = ToolOutcome.Failed(ToolFailureCode.InvalidArgument, "");
        if (ToolCatalog.Find(ToolCatalog.Shell)!.Prepare(arguments) is { } error) return Reject(error.Message, out failure);
        var argv = arguments["argv"]!.AsArray().Select(Text).ToList();
        var environment = new Dictionary<string, string>(ProgramSearch.VariableNameComparer);
        foreach (var (variable, value) in arguments["env"]?.AsObject() ?? []) environment[variable] = Text(value);
        if (argv.Concat(environment.Values).Append(Text(arguments["cwd"])).Any(text => text.Contains('\0', StringComparison.Ordinal)))
            return Reject("shell:exec: argv, env and cwd cannot hold a zero character: remove it.", out failure);
        if (environment.Keys.FirstOrDefault(IsBadName) is { } name)
            return Reject(
                $"shell:exec: '{name}' cannot name an environment variable: remove the equals sign or zero character.", out failure);
        if (FindTooLongValue(argv, environment) is { } tooLong) return Reject(tooLong, out failure);
        environment.TryAdd("PATH", Environment.GetEnvironmentVariable("PATH") ?? "/usr/local/bin:/usr/bin:/bin");
        var directory = arguments["cwd"] is { } cwd ? Path.GetFullPath(Text(cwd)) : Environment.CurrentDirectory;
        if (!Directory.Exists(directory))
            return Reject($"shell:exec: there is no directory '{directory}' on this node: correct 'cwd'.", out failure);
        if (ProgramSearch.Find(argv[0], directory, environment["PATH"]) is not { } program)
        {
            failure = ToolOutcome.Failed(
                ShellTool.NotFound, $"shell:exec: {ProgramDiagnostics.ExplainNotFound(argv[0], directory, environment["PATH"])}");
            return null;
        }
        return new ShellCommand(CreateStartInfo(program, argv, environment, directory), Text(arguments["stdin"]));
    }

    // The operating system's limit includes the terminating null byte, and for a variable also its name and the equals sign.
    private static string? FindTooLongValue(List<string> argv, Dictionary<string, string> environment)
    {
        var argument = argv.FindIndex(static text => Encoding.UTF8.GetByteCount(text) > TextBytesMax);
        if (argument >= 0)
            return $"shell:exec: 'argv[{argument}]' has {Encoding.UTF8.GetByteCount(argv[argument])} bytes; the system allows {TextBytesMax} per argument. Pass it in 'stdin', or write it to a file.";
        var variable = environment.FirstOrDefault(static pair =>
            Encoding.UTF8.GetByteCount(pair.Key) + 1 + Encoding.UTF8.GetByteCount(pair.Value) > TextBytesMax).Key;
        return variable is null
            ? null
            : $"shell:exec: 'env.{DocumentPath.Shorten(variable)}' has more than the {TextBytesMax} bytes that the system allows per variable. Pass it in 'stdin', or write it to a file.";
    }

    public static ProcessStartInfo CreateStartInfo(
        string program, List<string> argv, Dictionary<string, string> environment, string directory)
    {
        var start = new ProcessStartInfo(program)
        {
            WorkingDirectory = directory,
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var argument in argv.Skip(1)) start.ArgumentList.Add(argument);
        start.Environment.Clear();
        foreach (var name in ProgramSearch.SystemVariables)
        {
            if (Environment.GetEnvironmentVariable(name) is { } value) start.Environment[name] = value;
        }

        foreach (var (key, value) in environment) start.Environment[key] = value;
        return start;
    }

    private static string Text(JsonNode? value) => value?.GetValue<string>() ?? "";

    private static bool IsBadName(string name) => name.Length == 0 || name.AsSpan().ContainsAny('=', '\0');

    private static ShellCommand? Reject(string message, out ToolOutcome failure)
    {
        failure = ToolOutcome.Failed(ToolFailureCode.InvalidArgument, message);
        return null;
    }
}
