using System.Text;
using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Kind = Swim.V1.DecisionCommand.Types.Kind;

namespace Swim.Node.Serving;

/// <summary>
/// Validates one decision that a worker sends for a workflow method, and encodes it for storage. A decision is the list of commands, such
/// as calls and waits, that the method issued before it waited again. The planner later checks the decision against the run's journal.
/// </summary>
internal sealed class DecisionAnswerReader(
    WorkflowCompiler compiler, StepDocumentCompiler documents, OutgoingMessageReader messages, int clusterLevel)
{
    public const string Invalid = "INVALID_DECISION";
    public const string TooLarge = "DECISION_TOO_LARGE";

    private const string ByReference = "store large values elsewhere, and pass references";
    private const int ErrorBytesMax = 2_048;

    // `SpellingGate` has the reasons.
    private bool KeepsSpelling => clusterLevel >= ClusterVersion.V7;

    /// <summary>Returns the encoded decision, or the failure that blocks the run if the decision is invalid.</summary>
    public async Task<(byte[] Output, TaskFailure? Failure)> ReadAsync(V1.DecisionAnswer answer, CancellationToken cancel)
    {
        V1.DecisionCommand? current = null;
        try
        {
            if (answer.Version < 0 || answer.Needs < 0 || answer.Needs > Math.Max(1, answer.Version))
                throw ApiErrors.Invalid($"Its needs ({answer.Needs}) must be from 0 to its version ({answer.Version}).");
            if (MethodGrants.FindError(answer.Grants) is { } error) throw ApiErrors.Invalid(error);
            // The documents and values are parsed one at a time, so memory is reserved only for the longest of each.
            var start = answer.Commands.Select(static command => command.Send?.Start).MaxBy(static start => start?.Length ?? 0);
            var value = LongestOf(answer.Commands.Select(static command => command.Json));
            string[] longest = [LongestOf(answer.Documents), value, start?.ToStringUtf8() ?? ""];
            using var reservation = await compiler.ReserveIfLargeAsync(longest, cancel).ConfigureAwait(false);
            var commands = new List<DecisionCommand>();
            var minBytes = 0L;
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
                minBytes += MinBytesOf(commands[^1]);
                CheckTotal(minBytes + documents.Bytes);
            }

            var output = new DecisionAnswer(documents.Canonical, commands)
            {
                Version = answer.Version,
                MinVersion = answer.Needs,
                UsedInputTimes = answer.UsedInputTimes,
                Grants = [.. answer.Grants],
                Sensitive = SensitivePaths.Union("", answer.Sensitive),
                CompensatesAbandoned = answer.CompensatesAbandoned,
                IsolatesSignals = answer.IsolatesSignals,
            }.Encode();
            CheckTotal(output.Length);
            return (output, null);
        }
        catch (RpcException rejection)
        {
            return ([], FailureOf(current, rejection));
        }
    }

    private async ValueTask<DecisionCommand> ReadAsync(V1.DecisionCommand message, CancellationToken cancel)
    {
        if (message.Step < 0) throw ApiErrors.Invalid($"Its step is {message.Step}, but steps are numbered from 1.");
        if (message.RequestStep < 0) throw ApiErrors.Invalid($"Its request_step is {message.RequestStep}, but steps are numbered from 1.");
        var command = new DecisionCommand((CommandKind)(byte)message.Kind, message.Step) { Source = Clip(message.Source) };
        return message.Kind switch
        {
            Kind.Call or Kind.Continue => await ReadCallAsync(message, command, cancel).ConfigureAwait(false),
            Kind.Send => await ReadMessageAsync(message, command, cancel).ConfigureAwait(false),
            Kind.Wait => ReadWait(message, command),
            Kind.Status => command with { Json = Write(ValueOf(message), JournalLimits.StatusBytesMax) },
            Kind.Return => command with { Json = Write(ValueOf(message), WorkflowLimits.ResultBytesMax) },
            Kind.Reply when message.Code.Length == 0 => command with { Json = Write(ValueOf(message), JournalLimits.ReplyBytesMax) },
            Kind.Fail or Kind.Reply => command with
            {
                Code = ToolOutcome.Failed(message.Code.Length == 0 ? "TASK_FAILED" : message.Code, "").Failure!.Code,
                Message = CellPayloads.Clip(message.Message, JournalLimits.MessageBytesMax),
                Name = Clip(message.Name),
                KeepsEffects = message is { Kind: Kind.Reply, KeepEffects: true },
            },
            Kind.Unused => command with { KeepsEffects = message.KeepEffects },
            Kind.Cancel or Kind.Cancelled => command,
            _ => throw ApiErrors.Invalid($"This node does not know the kind {(int)message.Kind}: upgrade the nodes before the workers."),
        };
    }

    private async ValueTask<DecisionCommand> ReadCallAsync(V1.DecisionCommand message, DecisionCommand command, CancellationToken cancel)
    {
        CheckName(message);
        var input = ValueOf(message);
        // A continuation's state argument is a patch to the canonical form of the other arguments.
        var json = Write(input, WorkflowLimits.ArgumentsBytesMax, isCanonical: message.Kind == Kind.Continue);
        var document = await documents.AddAsync(message.Document, input.ToRunInput(), cancel).ConfigureAwait(false);
        command = command with { Name = message.Name, Json = json, Document = document };
        return message.Kind == Kind.Continue
            ? command with { MinVersion = Math.Max(0, message.Needs), FollowsChain = true }
            : command with
            {
                CleansUpInBackground = message.BackgroundCleanup,
                RequestStep = message.RequestStep,
                RollsBackWithRequest = message.RequestStep > 0 && documents.HasCompensation(document),
            };
    }

    private async ValueTask<DecisionCommand> ReadMessageAsync(V1.DecisionCommand message, DecisionCommand command, CancellationToken cancel)
    {
        CheckName(message);
        var value = ValueOf(message);
        var outgoing = await messages.ReadAsync(message, value, cancel).ConfigureAwait(false);
        return command with
        {
            Name = message.Name,
            Json = Write(value, outgoing.HasSignal ? SignalCommand.PayloadBytesMax : WorkflowLimits.ArgumentsBytesMax),
            DeadlineMs = message.DeadlineUnixMs,
            RequestStep = message.RequestStep,
            Outgoing = KeepsSpelling ? outgoing : outgoing with { Input = JsonRewriter.ToCanonical(outgoing.Input) },
        };
    }

    // A name is never truncated, because a replay identifies the step by its name.
    private static void CheckName(V1.DecisionCommand message)
    {
        if (Encoding.UTF8.GetByteCount(message.Name) is 0 or > JournalLimits.TextBytesMax)
            throw ApiErrors.Invalid($"Its name must have 1 to {JournalLimits.TextBytesMax} bytes.");
    }

    private static DecisionCommand ReadWait(V1.DecisionCommand message, DecisionCommand command)
    {
        if (message.Name.Length > 0 && !WaitTerms.IsName(message.Name))
            throw ApiErrors.Invalid($"The name of an event must have {WaitTerms.NameRule}.");
        if (message.DeadlineUnixMs is < 0 or > DecisionCommand.DeadlineMsMax)
            throw ApiErrors.Invalid($"Its deadline {message.DeadlineUnixMs} must lie in the years 1970 to 9999, or be 0 for none.");
        return command with
        {
            Name = message.Name,
            DeadlineMs = message.DeadlineUnixMs,
            IsApproval = message.HasApproval ? message.Approval : null,
            IsPoll = message.Poll && message.Name.Length > 0,
        };
    }

    private static UserJson ValueOf(V1.DecisionCommand message) => JsonField.ReadValue(message.Json, "json");

    private ReadOnlyMemory<byte> Write(UserJson value, int bytesMax, bool isCanonical = false)
    {
        var json = KeepsSpelling && !isCanonical ? value.Bytes : JsonRewriter.ToCanonical(value.Bytes);
        return json.Length <= bytesMax ? json : throw Exceeds($"It has {json.Length} bytes, and {bytesMax} are allowed: {ByReference}.");
    }

    private static int MinBytesOf(DecisionCommand command)
    {
        const int BytesOfEmpty = 10;
        var submission = command.Outgoing is { } message ? message.Definition.Length + message.Input.Length : 0;
        return BytesOfEmpty + command.Json.Length + command.Name.Length + command.Message.Length + command.Source.Length + submission;
    }

    private static void CheckTotal(long bytes)
    {
        const int BytesMax = JournalLimits.DecisionBytesMax;
        if (bytes > BytesMax)
            throw Exceeds($"With it, one decision has over {BytesMax} bytes: await some calls before starting more, or {ByReference}.");
    }

    private static RpcException Exceeds(string detail) => ApiErrors.Of(StatusCode.ResourceExhausted, TooLarge, detail);

    private static TaskFailure FailureOf(V1.DecisionCommand? command, RpcException rejection)
    {
        var what = command?.Kind switch
        {
            null => "The decision",
            Kind.Call => $"The call of '{DocumentPath.Shorten(command.Name)}'",
            Kind.Wait => "The wait",
            Kind.Send => $"The step '{DocumentPath.Shorten(command.Name)}'",
            Kind.Status => "The status",
            Kind.Return => "The result",
            Kind.Reply => "The reply",
            Kind.Continue => $"The continuation as '{DocumentPath.Shorten(command.Name)}'",
            _ => "A command",
        };
        var where = command is { Source.Length: > 0 } ? $" at {Clip(command.Source)}" : "";
        var detail = CellPayloads.Clip(rejection.Status.Detail.Replace('\n', ' '), ErrorBytesMax);
        var code = rejection.StatusCode == StatusCode.ResourceExhausted ? TooLarge : Invalid;
        return new TaskFailure(code, $"{what}{where} was refused. {detail} The run continues once a corrected worker connects.", false);
    }

    private static string LongestOf(IEnumerable<string> texts) => texts.MaxBy(static text => text.Length) ?? "";

    private static string Clip(string text) => CellPayloads.Clip(text, JournalLimits.TextBytesMax);
}
