using System.ClientModel;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.AI;

namespace Recipes;

/// <summary>Calls the language model. It keeps the conversation in a database, so that any instance can run any turn.</summary>
internal sealed class Model(IChatClient chat, AgentDb db)
{
    /// <summary>The number of earlier replies that the model sees. Choose it to fit your model's context window.</summary>
    public const int TurnsInContext = 20;

    private const string Instructions = "You help the customers of a shop. Use the tools, and look an order up before you refund it.";

    [SwimTask("agent:reply")]
    public async Task<Reply> ReplyAsync(Turn turn, CancellationToken cancel = default)
    {
        // After a crash, a repeated attempt returns the stored reply. The workflow and the database then agree on what the model said.
        if (await db.Turns.FindAsync([turn.Conversation, turn.Number], cancel) is { } stored) return stored.ReadReply();

        var response = await AskAsync(await LoadContextAsync(turn, cancel), cancel);
        RequireUsable(response);
        stored = StoredTurn.Of(turn, response.Messages);
        db.Turns.Add(stored);

        // If two attempts overlap, the primary key fails the second one, and its retry finds the first one's reply.
        await db.SaveChangesAsync(cancel);
        return stored.ReadReply();
    }

    // A reply without tool calls becomes the answer, so it must be a complete one. An unusable reply isn't stored, so that retrying the
    // run asks the model again.
    private static void RequireUsable(ChatResponse response)
    {
        var (contents, reason) = (response.Messages.SelectMany(static message => message.Contents).ToList(), response.FinishReason);
        var hasCalls = contents.OfType<FunctionCallContent>().Any();
        if (contents.OfType<ErrorContent>().FirstOrDefault() is { } refusal)
            throw Failure("REPLY_REFUSED", $"The model refused: {refusal.Message}");
        if (reason == ChatFinishReason.ContentFilter) throw Failure("REPLY_REFUSED", "A content filter stopped the model's reply.");
        if (reason is not null && reason != ChatFinishReason.Stop && !(reason == ChatFinishReason.ToolCalls && hasCalls))
            throw Failure("REPLY_INCOMPLETE", $"The model stopped before its reply was complete: {reason}.");
        if (!hasCalls && string.IsNullOrWhiteSpace(response.Text))
            throw Failure("REPLY_EMPTY", "The model replied with neither text nor a tool call.");

        static TaskFailedException Failure(string code, string message) => new(code, message) { Retryable = false };
    }

    private static IEnumerable<ChatMessage> MessagesOf(List<Input> inputs) => inputs.Select(static input => input.CallId is { } id
        ? new ChatMessage(ChatRole.Tool, [new FunctionResultContent(id, input.Text)])
        : new ChatMessage(ChatRole.User, input.Text));

    // Returns the user's request and the most recent turns. A reply is never separated from its tool results, because providers reject a
    // call without a result, and a result without a call.
    private async Task<List<ChatMessage>> LoadContextAsync(Turn turn, CancellationToken cancel)
    {
        var oldest = Math.Max(0, turn.Number - TurnsInContext);
        var earlier = await db.Turns.AsNoTracking()
            .Where(row => row.Conversation == turn.Conversation && (row.Number == 0 || (row.Number >= oldest && row.Number < turn.Number)))
            .OrderBy(row => row.Number).ToListAsync(cancel);
        if (earlier.Count != Math.Min(turn.Number, TurnsInContext + 1))
        {
            var message = $"Conversation {turn.Conversation} is missing earlier turns. Make sure that all instances use the same database.";
            throw new TaskFailedException("CONVERSATION_MISSING", message);
        }

        List<ChatMessage> messages = [];
        foreach (var row in earlier)
        {
            if (row.Number == 0 || row.Number > oldest) messages.AddRange(MessagesOf(row.ReadInputs()));
            if (row.Number >= oldest) messages.AddRange(row.ReadMessages());
        }

        return [.. messages, .. MessagesOf(turn.Inputs)];
    }

    private async Task<ChatResponse> AskAsync(List<ChatMessage> messages, CancellationToken cancel)
    {
        var options = new ChatOptions { Instructions = Instructions, Tools = [.. AgentTools.Declarations], MaxOutputTokens = 8_192 };
        try
        {
            return await chat.GetResponseAsync(messages, options, cancel);
        }
        catch (ClientResultException error)
        {
            throw OpenAIChat.FailureOf(error);
        }
    }
}
