namespace Swim.Client.Handlers.Lookup;

/// <summary>
/// Finds the startup warnings for settings that a handler class inherits from an interface, which a reader of the class's own attribute
/// can't see.
/// </summary>
internal static class InheritedSettings
{
    private const string DefaultAttempts = "15 for a job or workflow method step, 8 for a recurring job, 1 for a typed flow or YAML step";
    private const string DefaultTimeout = "30m for a job or workflow method step, 30s for a typed flow or YAML step";

    public static IEnumerable<string> WarningsOf(ClassHandler handler)
    {
        var marks = handler.AllMarks.FindAll(mark => mark.Task.Name == handler.Mark.Task.Name);
        if (marks is not [{ IsOnInterface: false, Task: { ExplicitInheritance: null, IsWorkflow: false } } own, ..]) yield break;
        var seen = new HashSet<string>();
        foreach (var mark in marks)
        {
            foreach (var (name, value, fallback) in SettingsOf(mark.Task))
            {
                if (!seen.Add(name) || !mark.IsOnInterface) continue;
                yield return $"{TypeNames.Of(handler.Class, own.Method)} inherits {name} = {value} from "
                    + $"{TypeNames.Of(mark.Method.DeclaringType!, mark.Method)} instead of the default ({fallback}). In the [SwimTask] of "
                    + "the class, set InheritInterfaceSettings to true to confirm this, or to false to use the default.";
            }
        }
    }

    private static IEnumerable<(string Name, object Value, string Default)> SettingsOf(SwimTaskAttribute task)
    {
        if (task.HasAttempts) yield return (nameof(task.Attempts), task.Attempts, DefaultAttempts);
        if (!string.IsNullOrWhiteSpace(task.Timeout)) yield return (nameof(task.Timeout), task.Timeout, DefaultTimeout);
        if (!string.IsNullOrWhiteSpace(task.HeartbeatTimeout)) yield return (nameof(task.HeartbeatTimeout), task.HeartbeatTimeout, "none");
        if (task.RetryInvalidArguments) yield return (nameof(task.RetryInvalidArguments), "true", "false");
    }
}
