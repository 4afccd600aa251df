# Values for Traefik's Helm chart. README.md has the procedure.
global: { checkNewVersion: false, sendAnonymousUsage: false }
# Serve only the Gateway API. Traefik then needs none of its own CRDs.
providers:
  kubernetesGateway: { enabled: true }
  kubernetesCRD: { enabled: false }
  kubernetesIngress: { enabled: false }
ingressClass: { enabled: false }
# Accept HTTPRoutes from every namespace.
gateway:
  listeners:
    web: { namespacePolicy: { from: All } }
# Run two pods, on different nodes if possible, and drain only one at a time.
deployment: { replicas: 2 }
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: ScheduleAnyway
    labelSelector: { matchLabels: { app.kubernetes.io/name: traefik } }
podDisruptionBudget: { enabled: true, maxUnavailable: 1 }
# The node that announces the address uses only its own pod. Traefik then sees the client's address, and no request goes
# to the pod of a failed node, which stays an endpoint for about a minute.
service:
  spec: { externalTrafficPolicy: Local }
