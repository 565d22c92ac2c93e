using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Contract;

namespace Swim.Simulation.Methods;

/// <summary>Reads what methods and steps are given. After a lie, that can be any bytes.</summary>
internal static class MethodJson
{
    /// <summary>Returns an empty object for anything that is no object.</summary>
    public static JsonObject Read(ReadOnlyMemory<byte> json)
    {
        try
        {
            return json.IsEmpty ? [] : JsonNode.Parse(json.Span) as JsonObject ?? [];
        }
        catch (JsonException)
        {
            return [];
        }
    }

    /// <summary>Returns zero for anything that is no hexadecimal number.</summary>
    public static ulong Hex(JsonNode? text) => ulong.TryParse($"{text}", NumberStyles.HexNumber, null, out var number) ? number : 0;

    /// <summary>Returns the receipt or the decision that the end of a call names, or zero.</summary>
    public static ulong MarkOf(DecisionInput end)
    {
        var result = Read(end.Json);
        return Hex(result["receipt"] ?? result["decision"] ?? end.Message);
    }

    /// <summary>Returns the decision that a reply names, or zero.</summary>
    public static ulong MarkOf(RequestReply reply) => Hex(Read(reply.Json)["decision"] ?? reply.Message);
}
