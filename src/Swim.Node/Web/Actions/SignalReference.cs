using Swim.V1;

namespace Swim.Node.Web.Actions;

/// <summary>
/// Encodes a signal's name and ID as one string for links and forms. Both parts are escaped, because either can contain any separator.
/// The API also calls a signal an event.
/// </summary>
internal static class SignalReference
{
    public static string Format(UnreceivedEvent signal) => $"{Uri.EscapeDataString(signal.Name)}/{Uri.EscapeDataString(signal.EventId)}";

    public static (string Name, string Id) Parse(string text) =>
        text.Split('/') is [var name, var id] ? (Uri.UnescapeDataString(name), Uri.UnescapeDataString(id)) : ("", "");
}
