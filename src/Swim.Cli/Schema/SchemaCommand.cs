using System.CommandLine;
using System.Text.Json.Nodes;
using Swim.Cli.Graphs;

namespace Swim.Cli.Schema;

/// <summary>Implements <c>swim schema</c>, which prints the JSON Schema of workflow documents for use in editors.</summary>
internal static class SchemaCommand
{
    private const int OneLineMax = 100;

    public static Command Create(CommandRunner runner, Terminal terminal)
    {
        var command = new Command("schema", "Prints the JSON Schema of workflow documents, for completion and validation in editors.");
        command.SetAction((parsed, _) => runner.RunLocallyAsync(parsed, isJson =>
        {
            terminal.Out.WriteLine(isJson ? PlanJson.TextOf(WorkflowSchema.Create()) : Indented(WorkflowSchema.Create(), "\n"));
            return ExitCode.Ok;
        }));
        return command;
    }

    // Indents JSON, but keeps short objects and arrays on one line.
    private static string Indented(JsonNode? value, string newLine)
    {
        var (line, inner) = (PlanJson.TextOf(value), newLine + "  ");
        if (value is JsonValue || line.Length <= OneLineMax) return line;
        var parts = value is JsonArray items
            ? items.Select(item => Indented(item, inner))
            : value!.AsObject().Select(member => $"{PlanJson.TextOf(member.Key)}: {Indented(member.Value, inner)}");
        return $"{line[0]}{inner}{string.Join("," + inner, parts)}{newLine}{line[^1]}";
    }
}
