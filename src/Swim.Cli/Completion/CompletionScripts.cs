namespace Swim.Cli.Completion;

/// <summary>
/// Provides the embedded shell completion scripts. Each script calls <c>swim complete LINE</c>, so it stays correct when commands change.
/// </summary>
public static class CompletionScripts
{
    /// <summary>The shells for which a script exists.</summary>
    public static IReadOnlyList<string> Shells { get; } = ["bash", "zsh", "fish"];

    /// <summary>Returns the script for one of the <see cref="Shells"/>.</summary>
    public static string For(string shell)
    {
        using var script = new StreamReader(typeof(CompletionScripts).Assembly.GetManifestResourceStream($"swim.{shell}")!);
        return script.ReadToEnd();
    }
}
