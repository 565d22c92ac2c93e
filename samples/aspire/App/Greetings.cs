using Swim.Client;

namespace Greeter;

internal sealed partial class Greetings(ILogger<Greetings> log)
{
    [SwimTask("greeter:greet")]
    public string Greet(string name)
    {
        LogGreeting(name);
        return $"Hello, {name}!";
    }

    [LoggerMessage(LogLevel.Information, "Greeting {Name}")]
    private partial void LogGreeting(string name);
}
