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
        var annotations = handler.AllAnnotations.FindAll(annotation => annotation.Task.Name == handler.Annotation.Task.Name);
        if (annotations is not [{ IsOnInterface: false, Task: { ExplicitInheritance: null, IsWorkflow: false } } classAnnotation, ..])
            yield break;
        var seen = new HashSet<string>();
        foreach (var annotation in annotations)
        {
            foreach (var (name, value, fallback) in SettingsOf(annotation.Task))
            {
                if (!seen.Add(name) || !annotation.IsOnInterface) continue;
                yield return $"{TypeNames.Of(handler.ConcreteType, classAnnotation.Method)} inherits {name} = {value} from "
                    + $"{TypeNames.Of(annotation.Method.DeclaringType!, annotation.Method)} instead of the default ({fallback}). In the [SwimTask] of "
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
