#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else
namespace Swim.Core.Workflows;
#endif

/// <summary>
/// Writes and recognizes the first sentence of the error with which a worker blocks a run inside a signal handler. The error has no field
/// for the signal, so the wording is part of the worker protocol. Swim.Client compiles this file too.
/// </summary>
internal static class SignalHandlerBlock
{
    /// <summary>Returns the sentence with which the error's message starts.</summary>
    public static string Describe(string signalName) => $"The handler for '{signalName}' can't finish.";

    public static bool IsCausedBy(string message, string signalName) => message.StartsWith(Describe(signalName), StringComparison.Ordinal);
}
