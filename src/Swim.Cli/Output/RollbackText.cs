using Swim.Client;
using Swim.V1;

namespace Swim.Cli.Output;

/// <summary>
/// Formats the progress of a workflow's rollback as text: the state of each compensation, and what to do if one has failed.
/// </summary>
internal static class RollbackText
{
    private const int MessageShownMax = 200;

    public static void Write(TextWriter writer, Workflow workflow)
    {
        if (workflow.Rollback is not { } rollback) return;
        var table = new TextTable("EFFECT OF", "KEY", "STATE", "");
        foreach (var effect in rollback.Effects) table.Add(effect.Task, effect.Key, StateName(effect.State), ErrorOf(effect.Error));
        if (rollback.Effects.Count > 0) table.WriteTo(writer);
        writer.WriteLine(CountsOf(rollback));
        if (rollback.Failed == 0) return;
        var command = Printable.Line($"swim retry {workflow.WorkflowId}{ShellText.NamespaceOption(workflow.Namespace)}");
        writer.WriteLine($"ROLLBACK_FAILED: try again with '{command}', or reverse the effect manually and use 'swim waive'");
    }

    public static string CountsOf(Rollback? rollback) => rollback is null
        ? ""
        : $"rollback: {rollback.Undone} undone, {rollback.Owed} owed, {rollback.Failed} failed, {rollback.Unknown} unknown";

    public static string StateName(EffectState state) => state == EffectState.Failed ? "UNDO_FAILED" : $"{state}".ToUpperInvariant();

    public static string ErrorOf(Error? error) => error is null ? "" : Printable.Line($"{error.Code}: {error.Message}", MessageShownMax);
}
