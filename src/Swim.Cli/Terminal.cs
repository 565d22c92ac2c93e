namespace Swim.Cli;

/// <summary>
/// The standard streams, environment variables and clock of a <c>swim</c> command. Commands use this record instead of <c>Console</c>, so
/// that tests can substitute their own.
/// </summary>
/// <param name="In">Opens standard input.</param>
/// <param name="Out">Standard output, which receives the command's result.</param>
/// <param name="Error">Standard error, which receives errors, warnings and progress.</param>
/// <param name="Environment">Returns the value of an environment variable, or null if it isn't set.</param>
public sealed record Terminal(Func<Stream> In, TextWriter Out, TextWriter Error, Func<string, string?> Environment)
{
    /// <summary>The names of all environment variables that are set.</summary>
    public IEnumerable<string> VariableNames { get; init; } = [];

    /// <summary>The capabilities of the terminal behind <see cref="Out"/>, or null if it is redirected to a file or a pipe.</summary>
    public Screen? OutScreen { get; init; }

    /// <summary>The capabilities of the terminal behind <see cref="Error"/>, or null if it is redirected to a file or a pipe.</summary>
    public Screen? ErrorScreen { get; init; }

    /// <summary>Opens standard output as a byte stream, for output that must not depend on the locale's encoding.</summary>
    public Func<Stream> OutBytes { get; init; } = Console.OpenStandardOutput;

    /// <summary>Returns a token that is cancelled when the reader of <see cref="Out"/> closes the pipe.</summary>
    public Func<CancellationToken> OutClosed { get; init; } = static () => CancellationToken.None;

    /// <summary>The source of time and timers for live output.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;
}
