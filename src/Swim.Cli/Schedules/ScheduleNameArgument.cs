using System.CommandLine;
using Swim.Cli.Commands;
using Swim.V1;

namespace Swim.Cli.Schedules;

/// <summary>The <c>NAME</c> argument and the <c>--namespace</c> option that identify a schedule.</summary>
internal sealed class ScheduleNameArgument
{
    private readonly Argument<string> _name = new("NAME") { Description = "The name of the schedule." };
    private readonly Option<string> _namespace = NamespaceOption.Create();

    public ScheduleNameArgument(Command command)
    {
        command.Add(_name);
        command.Add(_namespace);
    }

    public ScheduleRequest Read(ParseResult parsed) =>
        new() { Namespace = parsed.GetValue(_namespace), Name = parsed.GetRequiredValue(_name) };
}
