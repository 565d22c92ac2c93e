using System.Collections.Concurrent;

namespace Recipes;

/// <summary>Stands for the services that handlers call, which act once for each idempotency key. Each act is printed.</summary>
internal sealed class Outside(TextWriter output)
{
    private readonly ConcurrentDictionary<string, string> _byKey = new();
    private readonly ConcurrentQueue<string> _lines = new();

    public string[] Lines => [.. _lines];

    public void DoOnce(TaskContext task, string act)
    {
        if (_byKey.TryAdd(task.IdempotencyKey, act)) Say(act);
    }

    public void Say(string line)
    {
        output.WriteLine(line);
        _lines.Enqueue(line);
    }
}
