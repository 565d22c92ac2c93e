using Swim.Client;
using Swim.V1;
using static System.FormattableString;

namespace Swim.Cli.Output;

/// <summary>
/// Describes a run's position in its chain. A chain is a series of runs of a workflow method, in which each run continued as the next.
/// </summary>
internal static class ChainText
{
    /// <summary>Writes the earlier runs. Writes nothing unless the run continues another.</summary>
    public static void WriteEarlier(TextWriter writer, WorkflowChain? chain)
    {
        if (chain is not { PreviousId.Length: > 0 }) return;
        var line = Invariant($"run {chain.RunNumber} of a chain: previous {chain.PreviousId}, first {chain.FirstId}");
        writer.WriteLine(Printable.Line(line));
    }

    /// <summary>Writes how to use <paramref name="command"/> on the later runs. Writes nothing unless the run has continued.</summary>
    public static void WriteLater(TextWriter writer, WorkflowChain? chain, string command, string @namespace)
    {
        if (chain is not { NextId.Length: > 0 }) return;
        var option = ShellText.NamespaceOption(@namespace);
        writer.WriteLine(Printable.Line(Invariant($"continued as run {chain.RunNumber + 1}: swim {command} {chain.NextId}{option}")));
        if (chain.NewestId != chain.NextId) writer.WriteLine(Printable.Line($"newest run: swim {command} {chain.NewestId}{option}"));
    }

    /// <summary>Returns the line that reports what a command did to a run, which can be later than the run that the user named.</summary>
    public static string OutcomeLine(string namedId, string affectedId, string outcome) =>
        Printable.Line(affectedId == namedId ? $"{namedId}  {outcome}" : $"{affectedId}  {outcome} (a later run of {namedId})");
}
