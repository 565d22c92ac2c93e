using System.ComponentModel;
using System.Diagnostics;
using System.Security.Cryptography;

namespace Swim.Node.Platform;

/// <summary>
/// Makes sure that child programs on Linux don't outlive this process, even if it is killed. A small shell process waits for the end of a
/// pipe that only this process holds open, and then kills every process that has a <see cref="ProcessMark"/> from this process.
/// </summary>
/// <remarks>
/// The shell also searches for an environment variable, for systems that don't support marks, although a program can clear that variable.
/// Processes of other users aren't found. Without <c>/bin/sh</c> and <c>grep</c>, there is no guard.
/// </remarks>
internal sealed class ShellGuard
{
    /// <summary>The environment variable that identifies the programs of this process.</summary>
    public const string Variable = "SWIM_GUARD";

    // A process that forks while the others are being killed is found in the next round.
    private const string Script = """
        exec >/dev/null 2>&1
        trap '' HUP INT QUIT TERM
        while read -r _; do :; done
        for round in 1 2 3 4 5 6 7 8 9 10; do
          found=$(grep -lzxF "$1" /proc/[0-9]*/environ; grep -l "^Max file locks  *$2" /proc/[0-9]*/limits)
          [ -n "$found" ] || exit 0
          for file in $found; do
            file=${file#/proc/}
            kill -9 "${file%/*}"
          done
        done
        """;

    private static readonly Lazy<ShellGuard> Instance = new(static () => new ShellGuard());

    private readonly string _value = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16));

    // This reference keeps the process object from being garbage-collected, which would close the pipe.
    private readonly Process? _guard;

    private ShellGuard()
    {
        var start =
            new ProcessStartInfo("/bin/sh", ["-c", Script, "swim-guard", $"{Variable}={_value}", ProcessMark.Prefix])
            {
                RedirectStandardInput = true,
                WorkingDirectory = "/",
            };
        // The guard must not inherit this process's open files, because other processes may be waiting for them to close.
        ProgramStart.Prepare();
        try
        {
            _guard = Process.Start(start);
        }
        catch (Win32Exception)
        {
            // This machine has no shell, so programs run without a guard.
        }
    }

    /// <summary>Adds the guard's variable to a program that is about to start, and starts the guard if necessary.</summary>
    public static void Watch(ProcessStartInfo program)
    {
        if (Instance.Value._guard is not null) program.Environment[Variable] = Instance.Value._value;
    }
}
