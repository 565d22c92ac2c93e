using Microsoft.Extensions.DependencyInjection;

namespace Recipes;

/// <summary>Holds a conversation with a model, and replaces the history with a summary when it gets long.</summary>
internal sealed class Chat(WorkflowContext wf)
{
    public const int MessagesMax = 20;

    public static readonly SwimRequest<string, string> Say = new("say");

    [SwimWorkflow("chat")]
    public async Task RunAsync(List<string> history)
    {
        wf.On(Say, async message =>
        {
            var answer = await wf.CallAsync((IChatModel m) => m.AnswerAsync(history, message), new() { Attempts = 3 });
            history.AddRange([message, answer]);
            return answer;
        });

        if (!await wf.WaitUntilAsync(() => history.Count >= MessagesMax || wf.IsLong, TimeSpan.FromDays(30))) return;
        var summary = await wf.CallAsync((IChatModel m) => m.SummarizeAsync(history));
        wf.ContinueAs((Chat c) => c.RunAsync(new() { summary }));
    }
}

/// <summary>Implement this with the client of your model. Its answers are stored, so a replay doesn't ask it again.</summary>
internal interface IChatModel
{
    [SwimTask("chat:answer")]
    Task<string> AnswerAsync(IReadOnlyList<string> history, string message);

    [SwimTask("chat:summarize")]
    Task<string> SummarizeAsync(IReadOnlyList<string> history);
}

/// <summary>Stands for a model. It says how the history that it was given begins.</summary>
internal sealed class ScriptedChatModel : IChatModel
{
    public Task<string> AnswerAsync(IReadOnlyList<string> history, string message) =>
        Task.FromResult(history is [var first, ..] ? $"We began with: {first}" : "Nice to meet you");

    public Task<string> SummarizeAsync(IReadOnlyList<string> history) => Task.FromResult($"a summary of {history.Count} messages");
}

internal sealed class ChatRecipe : IRecipe
{
    public void AddTo(SwimBuilder swim) =>
        swim.AddWorkflows<Chat>().AddTasks<IChatModel>().Services.AddSingleton<IChatModel, ScriptedChatModel>();

    public async Task RunAsync(SwimClient swim, Outside outside)
    {
        var chat = swim.Entity("chat-17", (Chat c) => c.RunAsync(new()));
        outside.Say(await chat.AskAsync(Chat.Say, "Hello"));
        outside.Say(await chat.AskAsync(Chat.Say, "What did I say?"));
    }
}
