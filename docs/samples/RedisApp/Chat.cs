using Microsoft.AspNetCore.SignalR;

namespace RedisApp;

/// <summary>Clients of any instance receive what is said through any other.</summary>
internal sealed class Chat : Hub;
