using Microsoft.Extensions.AI;

partial class Example
{
    static SwimEvent<Verdict?> Approval;
    StepOptions ModelOptions, RefundOptions;
    Func<ToolCall, int, int, Task<string>> UseToolAsync;
    Func<string, int, StepOptions, Task<string>> CallOrdersAsync;
    Func<Turn, CancellationToken, Task<List<ChatMessage>>> LoadContextAsync;
    Func<List<ChatMessage>, CancellationToken, Task<ChatResponse>> AskAsync;
    Action<ChatResponse> RequireUsable;
    AgentDb db;
    FlowHandle<string> run;
    Proposal proposal;
    Uri endpoint;
}

public record Booking(string Id, int Price);
public record ToolCall(string Id);
public record Input(string Text, string? CallId);
public record Reply(string Text, List<ToolCall> Calls);
public record Proposal(string Id, string Action);
public record Verdict(bool Approved);

public abstract class Agency
{
    public abstract Booking Book(string kind, string city);
    public abstract void Cancel(string bookingId);
    public abstract void Charge(string card, int amount);
    public abstract void Refund(string card);
}

public abstract class Exporter
{
    public abstract string Start(int pages);
    public abstract string? FindFile(string ticket);
}

public abstract class Billing
{
    public abstract void Charge(string customer, int month);
    public abstract void SendInvoice(string customer, int month);
}

public abstract class Messenger
{
    public abstract void Remind(string text);
}

public abstract class Till
{
    public abstract string Order(string card, List<string> items);
}

public abstract class Printer
{
    public abstract Task PrintAsync(string document, long token);
}

public abstract class Photos
{
    public abstract string Resize(string photo);
    public abstract string Upload(string file);
}

public interface IChatModel
{
    Task<string> AnswerAsync(IReadOnlyList<string> history, string message);
    Task<string> SummarizeAsync(IReadOnlyList<string> history);
}

public record Turn(Guid Conversation, int Number, List<Input> Inputs)
{
    public static extern Turn First(string request);
}

public abstract class StoredTurn
{
    public static extern StoredTurn Of(Turn turn, IList<ChatMessage> reply);
    public abstract Reply ReadReply();
}

public abstract class AgentDb : DbContext
{
    public abstract DbSet<StoredTurn> Turns { get; }
}

public abstract class Agent
{
    public static SwimEvent<Verdict?> Approval;
    public abstract Task<string> RunAsync(Turn turn, int turnsMax);
}

public abstract class Model
{
    public abstract Task<Reply> ReplyAsync(Turn turn);
}

public static class AgentTools
{
    public const string Refund = "refund";
}
