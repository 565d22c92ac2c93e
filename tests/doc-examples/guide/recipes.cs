partial class Example
{
    const int TurnsMax = 10;
    Func<ToolCall, int, Task<string>> UseToolAsync;
    Func<long, Task> PrintAsync;
}

public record Booking(string Id, int Price);
public record ToolCall(string Tool);
public record Turn(ToolCall Call, string Result);
public record Reply(string Text, ToolCall? Call);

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

public interface IModel
{
    Task<Reply> ReplyAsync(string request, IReadOnlyList<Turn> turns);
}
