using System.Text;
using Grpc.Core;
using Swim.Core.Cells;
using Swim.Core.Contract.Journals;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Tools;
using Swim.Node.Calls;
using Kind = Swim.V1.DecisionCommand.Types.Kind;

namespace Swim.Node.Serving;

/// <summary>
/// Validates one decision that a worker sends for a workflow method, and encodes it for storage. A decision is the list of commands, such
/// as calls and waits, that the method issued before it waited again. The planner later checks the decision against the run's journal.
/// </summary>
internal sealed class AnswerReader(WorkflowCompiler compiler, StepDocuments documents)
{
    public const string Invalid = "INVALID_DECISION";
    public const string TooLarge = "DECISION_TOO_LARGE";

    private const string ByReference = "store large values elsewhere, and pass references";
    private const int FaultBytesMax = 2_048;

    /// <summary>Returns the encoded decision, or the failure that blocks the run if the decision is invalid.</summary>
    public async Task<(byte[] Output, TaskFailure? Failure)> ReadAsync(V1.DecisionAnswer answer, CancellationToken cancel)
    {
        V1.DecisionCommand? current = null;
        try
        {
            if (answer.Version < 0 || answer.Needs < 0 || answer.Needs > Math.Max(1, answer.Version))
                throw ApiErrors.Invalid($"Its needs ({answer.Needs}) must be from 0 to its version ({answer.Version}).");
            // The documents and values are parsed one at a time, so memory is reserved only for the longest of each.
            string[] longest = [LongestOf(answer.Documents), LongestOf(answer.Commands.Select(static command => command.Json))];
            using var room = await compiler.EnterIfLargeAsync(longest, cancel).ConfigureAwait(false);
            var commands = new List<DecisionCommand>();
            var leastBytes = 0L;
            foreach (var command in answer.Commands)
            {
                cancel.ThrowIfCancellationRequested();
                current = command;
                if (command.Kind == V1.DecisionCommand.Types.Kind.WaitForStop)
                {
                    if (commands is not [.., { Kind: CommandKind.Call } call] || call.Step != command.Step)
                        throw ApiErrors.Invalid("KIND_WAIT_FOR_STOP must directly follow the call with the same step.");
                    commands[^1] = call with { WaitsForStop = true };
                    continue;
                }

                commands.Add(await ReadAsync(command, cancel).ConfigureAwait(false));
                leastBytes += LeastBytesOf(commands[^1]);
                CheckTotal(leastBytes + documents.Bytes);
            }

            var output = new DecisionAnswer(documents.Canonical, commands) { Version = answer.Version, Needs = answer.Needs }.Encode();
            CheckTotal(output.Length);
            return (output, null);
        }
        catch (RpcException refusal)
        {
            return ([], FailureOf(current, refusal));
        }
    }

    private async ValueTask<DecisionCommand> ReadAsync(V1.DecisionCommand said, CancellationToken cancel)
    {
        if (said.Step < 0) throw ApiErrors.Invalid($"Its step is {said.Step}, but steps are numbered from 1.");
        var command = new DecisionCommand((CommandKind)(byte)said.Kind, said.Step) { Source = Clip(said.Source) };
        return said.Kind switch
        {
            Kind.Call or Kind.Continue => await ReadCallAsync(said, command, cancel).ConfigureAwait(false),
            Kind.Wait => ReadWait(said, command),
            Kind.Status => command with { Json = Write(ValueOf(said), JournalLimits.StatusBytesMax) },
            Kind.Return => command with { Json = Write(ValueOf(said), WorkflowLimits.ResultBytesMax) },
            Kind.Reply when said.Code.Length == 0 => command with { Json = Write(ValueOf(said), JournalLimits.ReplyBytesMax) },
            Kind.Fail or Kind.Reply => command with
            {
                Code = ToolOutcome.Failed(said.Code.Length == 0 ? "TASK_FAILED" : said.Code, "").Failure!.Code,
                Message = CellPayloads.Clip(said.Message, JournalLimits.MessageBytesMax),
            },
            Kind.Cancel or Kind.Cancelled => command,
            _ => throw ApiErrors.Invalid($"This node does not know the kind {(int)said.Kind}: upgrade the nodes before the workers."),
        };
    }

    private async ValueTask<DecisionCommand> ReadCallAsync(V1.DecisionCommand said, DecisionCommand command, CancellationToken cancel)
    {
        // A name is never truncated, because a replay identifies the call by its name.
        if (Encoding.UTF8.GetByteCount(said.Name) is 0 or > JournalLimits.TextBytesMax)
            throw ApiErrors.Invalid($"Its name must have 1 to {JournalLimits.TextBytesMax} bytes.");
        var input = ValueOf(said);
        var json = Write(input, WorkflowLimits.ArgumentsBytesMax);
        var document = await documents.AddAsync(said.Document, input, cancel).ConfigureAwait(false);
        return command with { Name = said.Name, Json = json, Document = document };
    }

    private static DecisionCommand ReadWait(V1.DecisionCommand said, DecisionCommand command)
    {
        if (said.Name.Length > 0 && !WaitTerms.IsName(said.Name))
            throw ApiErrors.Invalid($"The name of an event must have {WaitTerms.NameRule}.");
        if (said.DeadlineUnixMs is < 0 or > DecisionCommand.DeadlineMsMax)
            throw ApiErrors.Invalid($"Its deadline {said.DeadlineUnixMs} must lie in the years 1970 to 9999, or be 0 for none.");
        return command with
        {
            Name = said.Name,
            DeadlineMs = said.DeadlineUnixMs,
            IsApproval = said.HasApproval ? said.Approval : null,
            IsPoll = said.Poll && said.Name.Length > 0,
        };
    }

    private static RunInput ValueOf(V1.DecisionCommand said) => WorkflowCompiler.ReadInput(said.Json.Length == 0 ? "null" : said.Json, "json");

    private static byte[] Write(RunInput value, int bytesMax)
    {
        var json = CanonicalJson.Write(value.Value);
        return json.Length <= bytesMax ? json : throw Exceeds($"It has {json.Length} bytes, and {bytesMax} are allowed: {ByReference}.");
    }

    private static int LeastBytesOf(DecisionCommand command)
    {
        const int BytesOfEmpty = 10;
        return BytesOfEmpty + command.Json.Length + command.Name.Length + command.Message.Length + command.Source.Length;
    }

    private static void CheckTotal(long bytes)
    {
        const int BytesMax = JournalLimits.DecisionBytesMax;
        if (bytes > BytesMax)
            throw Exceeds($"With it, one decision has over {BytesMax} bytes: await some calls before starting more, or {ByReference}.");
    }

    private static RpcException Exceeds(string message) => ApiErrors.Of(StatusCode.ResourceExhausted, TooLarge, message);

    private static TaskFailure FailureOf(V1.DecisionCommand? command, RpcException refusal)
    {
        var what = command?.Kind switch
        {
            null => "The decision",
            Kind.Call => $"The call of '{DocumentPath.Shorten(command.Name)}'",
            Kind.Wait => "The wait",
            Kind.Status => "The status",
            Kind.Return => "The result",
            Kind.Reply => "The reply",
            Kind.Continue => $"The continuation as '{DocumentPath.Shorten(command.Name)}'",
            _ => "A command",
        };
        var where = command is { Source.Length: > 0 } ? $" at {Clip(command.Source)}" : "";
        var fault = CellPayloads.Clip(refusal.Status.Detail.Replace('\n', ' '), FaultBytesMax);
        var code = refusal.StatusCode == StatusCode.ResourceExhausted ? TooLarge : Invalid;
        return new TaskFailure(code, $"{what}{where} was refused. {fault} The run continues once a corrected worker connects.", false);
    }

    private static string LongestOf(IEnumerable<string> texts) => texts.MaxBy(static text => text.Length) ?? "";

    private static string Clip(string text) => CellPayloads.Clip(text, JournalLimits.TextBytesMax);
}
