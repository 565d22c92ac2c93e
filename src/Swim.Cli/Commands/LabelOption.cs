using System.CommandLine;

namespace Swim.Cli.Commands;

/// <summary>The option that gives a workflow its labels.</summary>
internal static class LabelOption
{
    public static Option<string[]> Create() =>
        new("--label") { Description = "A label to find it by. Repeatable.", HelpName = "NAME=VALUE" };

    public static Dictionary<string, string> Read(string[]? given)
    {
        var labels = new Dictionary<string, string>();
        foreach (var pair in (given ?? []).Select(static label => label.Split('=', 2)))
            labels[pair[0]] = pair.Length == 2 ? pair[1] : throw new BadInputException($"--label '{pair[0]}' needs NAME=VALUE.");
        return labels;
    }
}
