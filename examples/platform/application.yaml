# A web server that uses a volume, the Gateway and an autoscaler. It writes its page to the volume only once.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: hello }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 10Mi } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: hello }
spec:
  selector: { matchLabels: { app: hello } }
  template:
    metadata: { labels: { app: hello } }
    spec:
      # httpd ignores SIGTERM.
      terminationGracePeriodSeconds: 2
      securityContext: { runAsNonRoot: true, runAsUser: 65534, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: httpd
          image: docker.io/library/busybox:1.37
          command:
            - sh
            - -c
            - |
              [ -s /data/index.html ] || echo "Hello from a volume that $(hostname) wrote to" >/data/index.html
              exec httpd -f -p 8080 -h /data
          readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 2 }
          resources: { requests: { cpu: 50m, memory: 16Mi } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts: [{ name: data, mountPath: /data }]
      volumes: [{ name: data, persistentVolumeClaim: { claimName: hello } }]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: hello }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: hello }
  maxReplicas: 3
---
apiVersion: v1
kind: Service
metadata: { name: hello }
spec:
  selector: { app: hello }
  ports: [{ port: 80, targetPort: 8080 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: hello }
spec:
  parentRefs: [{ name: traefik-gateway, namespace: traefik }]
  hostnames: [hello.example.com]
  rules: [{ backendRefs: [{ name: hello, port: 80 }] }]
---
# If the cluster enforces NetworkPolicy, only Traefik can connect to the pods.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: hello }
spec:
  podSelector: { matchLabels: { app: hello } }
  ingress:
    - from: [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: traefik } } }]
